# shellcheck shell=bash
# Runs a command on a terminal. Prints its seconds, its longest silence and its exit code.
cd /root || exit
began=$EPOCHREALTIME
script --quiet --return --log-timing timing --log-out output --command "$1" </dev/null >/dev/null
code=$?
awk -v began="$began" -v ended="$EPOCHREALTIME" -v code=$code '
  { heard += $1; if ($1 > silence) silence = $1 }
  END {
    seconds = ended - began
    if (seconds - heard > silence) silence = seconds - heard
    printf "%7.2f %5.1f %3d\n", seconds, silence, code
  }' timing
