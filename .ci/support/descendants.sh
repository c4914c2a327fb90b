# descendants PID: prints the ids of the process's children, and of theirs.
descendants() {
  local child
  for child in $(pgrep -P "$1"); do echo "$child" && descendants "$child"; done
}
