/** Decides which programs and libraries count as the code under test. */
import { basename } from 'node:path';
import { isLauncher } from '../../client/launchers.ts';
import { isRuntimeLibrary, isBuildTool } from '../holds/scope.ts';

const regexAlternation = (names: string): string => `(?:${names.trim().split(/\s+/).join('|')})`;

/** The blocks of an interpreter say little about the program that it runs. */
const INTERPRETERS = regexAlternation(String.raw`
  (?:python|pypy|ruby|perl|php|lua|luajit|tclsh)[\d.-]* [gm]?awk java dotnet mono(?:-sgen)?
  node(?:js)? deno bun beam(?:\.smp)? erlexec erl_child_setup inet_gethost epmd`);
/** Programs that the scripts around a server use. */
const SHELL_UTILITIES = regexAlternation(String.raw`
  setsid pivot_root umount flock stdbuf su runuser sudo coreutils cat cp mv rm ln ls mkdir mktemp rmdir chmod chown touch sync id whoami uname
  hostname date dirname basename readlink realpath stat find [ef]?grep sed tr cut sort uniq head tail tee wc expr
  seq test true false echo printf getent getconf locale nproc ps kill tar gzip curl wget nc`);
/** General-purpose libraries: cryptography, compression, text, allocation and services of the system. */
const GENERAL_LIBRARIES = regexAlternation(String.raw`
  ssl crypto? gcrypt gpg-error gnutls nettle hogweed gmp tasn1 p11-kit sasl2 k(?:rb5\w*|5crypto|eyutils) gssapi\w*
  com_err l(?:dap|ber)[\w.-]* pam audit cap(?:-ng)? selinux acl attr systemd z lzma lz4 zstd bz2 snappy brotli\w* icu\w+
  iconv unistring idn2 pcre[\w-]* xml2 xslt readline edit tinfo\w* ncurses\w* ffi uuid numa atomic util anl nsl
  jemalloc tcmalloc\w* mimalloc curl nghttp2 ssh2 psl rtmp`);
const EXCLUDED_PROGRAM_PATTERN = new RegExp(`^(?:${INTERPRETERS}|${SHELL_UTILITIES})$`);
const EXCLUDED_LIBRARY_PATTERN = new RegExp(`^lib${GENERAL_LIBRARIES}\\.so`);

export const coversProgram = (path: string): boolean =>
  !isBuildTool(path) && !isLauncher(path) && !EXCLUDED_PROGRAM_PATTERN.test(basename(path));

export const coversFile = (path: string): boolean =>
  !isRuntimeLibrary(path) && !EXCLUDED_LIBRARY_PATTERN.test(basename(path)) && !path.includes('/gconv/');
