# The agents leave a node without the label alone. The leader gets it once Krill runs nowhere.
others=$(docker node ls --format '{{.ID}} {{.ManagerStatus}}' | awk '$2 != "Leader" { print $1 }')
leader=$(docker node ls --format '{{.ID}} {{.ManagerStatus}}' | awk '$2 == "Leader" { print $1 }')
for node in $others; do docker node update --label-rm krill "$node"; done
until docker node ps "$leader" --filter desired-state=running --format '{{.CurrentState}}' | grep -q ^Running; do sleep 1; done
for node in $others; do docker node update --label-add krill=ok "$node"; done
sleep 10
