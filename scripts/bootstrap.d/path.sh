# Adds what a user without root lacks: sbin, and the programs that scripts/bootstrap has unpacked.

user_programs=${XDG_CACHE_HOME:-$HOME/.cache}/krillmanager/programs
export PATH=$PATH:/usr/sbin:/sbin:$user_programs
