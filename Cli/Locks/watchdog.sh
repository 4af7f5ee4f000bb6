#!/bin/sh
# Kills the command of 'ww lock' if ww cannot. Each line of input has the seconds until then, and the process groups.
# "done" dismisses the watchdog. The end of the input means that ww has died.
exec >/dev/null 2>&1
trap '' HUP INT QUIT TERM TSTP

# Prints PROCESS:PARENT:GROUP for each process; only Linux lists them. The shell's own read takes a system call for each byte, which on a
# busy host outlasts the lock. Unlike sed, cat goes on if a process ends. No name is long enough to fake the rest of a line.
processes() { cat /proc/[0-9]*/stat | sed -n '/^[0-9]* (.\{60\}/{ s/ (.*) . /:/; s/ /:/; s/ .*//p; }'; }

# Adds the groups that descendants have made, as timeout does. Succeeds if it has found a new process.
expand() {
  before=$members
  for row in $(processes); do
    process=${row%%:*} group=${row##*:} parent=${row#*:}
    case " $members " in *" $process "*) continue ;; esac
    case " $groups " in
      *" $group "*) ;;
      *) case " $members " in *" ${parent%:*} "*) groups="$groups $group" ;; *) continue ;; esac ;;
    esac
    members="$members $process"
  done
  [ "$members" != "$before" ]
}

signal() { for group in $groups; do kill -s "$1" -- "-$group"; done; }

# If ww has died or stopped between the start of the command and the line about it, Linux finds the command by its environment.
# That is unreadable during an exec, so the search is repeated. RUN is empty once ww has named a group.
find_unnamed() {
  for pause in ${RUN:+0.1 1 0}; do
    groups=$(grep -l "WETWARE_LOCK_RUN=$RUN" /proc/[0-9]*/environ | cut -d / -f 3 | tr '\n' ' ')
    [ -z "$groups" ] || break
    sleep "$pause"
  done
}

# The search comes first: the death of ww hangs up a stopped group, whose children then have another parent.
finish() {
  find_unnamed
  while expand; do signal STOP; done
  signal KILL
}

while read -r seconds listed; do
  groups=$listed
  [ -z "$timer" ] || { kill -s USR1 "$timer"; wait "$timer"; }
  [ "$seconds" != "done" ] || { RUN=; break; }
  timer=
  [ -z "$groups" ] || RUN=
  [ -n "$groups$RUN" ] || continue
  (
    sleep "$seconds" &
    trap 'kill -s KILL $!; wait; exit' USR1
    wait $! && trap '' USR1 && finish
  ) &
  timer=$!
done
[ -z "$groups$RUN" ] || finish
kill -s KILL -- "-$$"
