farewell() {
  cat <<TEXT

A cluster of $nodes hosts publishes. Look around:
  scripts/lab exec h1 krillmanager status        what runs where
  scripts/lab exec h2 krillc list                Krill's own command line, from any host
  scripts/lab exec h2 docker ps                  a host's containers
  scripts/lab kill h3; scripts/lab boot h3       a power cut, and its end
  $LAB_DIR/shared/ca.pem, testbed.tal            for a validator of your own

Add a user, and apply a file of ROAs with that login, from outside the hosts:
  scripts/lab exec h1 krillmanager users add you --role admin --yes
  read -rsp 'The same password: ' KRILL_CLI_PASSWORD && export KRILL_CLI_PASSWORD
  export KRILL_CLI_SERVER=https://krill.lab KRILL_CLI_USER=you KRILL_HTTPS_ROOT_CERTS=$LAB_DIR/shared/ca.pem
  scripts/lab outside h2 bin/krillmanager.js roas export >$LAB_DIR/shared/roas.csv
  echo benchmark-0,64999,10.0.0.0/24,24,my first ROA >>$LAB_DIR/shared/roas.csv
  scripts/lab outside h2 bin/krillmanager.js roas apply $LAB_DIR/shared/roas.csv --yes

Remove it: scripts/lab down
TEXT
}
