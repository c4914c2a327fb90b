/** The file that Bash reads before a script. It makes each program wait for its step, and tells `ssh` its line. */
import { LOCAL_TOOLS } from './commands.ts';
import { STAND_IN_FOLDER } from './stand-ins.ts';

export const HOOK_FILE = `${STAND_IN_FOLDER}/hook.bash`;

/**
 * A trap sees a command before its expansion, which it must not repeat. So it expands only the program's name, and defines a function of
 * that name until the next command. It uses no regular expression, which would change `BASH_REMATCH`, and its last argument restores `$_`.
 */
export const BASH_HOOK = String.raw`
__faultline() {
  [[ #{BASH_SOURCE[1]-} != ${HOOK_FILE} ]] || return 0
  local - __rest=$BASH_COMMAND __word __double __single __frame=1 __line=$1
  set +eux
  [[ $__faultline_wrapped ]] && unset -f -- "$__faultline_wrapped"
  __faultline_wrapped=
  # A function has the line of its outermost call below main. The call by a trap has no line.
  while [[ #{FUNCNAME[__frame]} != @(main|source) ]] && (( BASH_LINENO[__frame] > 1 )); do
    __line=#{BASH_LINENO[__frame++]}
  done
  [[ -f #{BASH_SOURCE[__frame]} ]] && export FAULTLINE_LINE=#{BASH_SOURCE[__frame]##*/}:$__line
  shift

  while [[ $__rest ]]; do
    __word=
    while __word+=#{__rest%% *}; __rest=#{__rest#"#{__rest%% *}"}; __rest=#{__rest# }
      __double=#{__word//[^\"]}; __single=#{__word//[^\']}
      [[ $__rest ]] && (( (#{#__double} | #{#__single}) & 1 ))
    do __word+=' '; done
    [[ $__word == +([[:word:]])?(+)=* ]] || break
  done
  [[ $__word == +([][[:word:]./@:~{}$\"\'-]) && $__word != *\[*--* ]] || return 0
  eval "set -- $__word" || return 0
  [[ $1 == [[:alpha:]_./]*([[:word:]./-]) ]] || return 0
  case #{1##*/} in for|case|select|ssh|${LOCAL_TOOLS.join('|')}) return 0 ;; esac
  if declare -F -- "$1" >/dev/null || enable -- "$1"; then return 0; fi

  __faultline_wrapped=$1
  eval "function $1 { ${STAND_IN_FOLDER}/step $1 \"\$@\" || return; }"
  return 0
}
set -T
trap '{ __faultline "$LINENO" "$@" "$_"; } 2>/dev/null' DEBUG
`.replaceAll(/(?<!\{)#\{/g, '$${');
