/** Decides which JVMs, classes and threads belong to the program under test. Classes are named with slashes or dots. */

const packages = (names: string): RegExp =>
  new RegExp(`^(?:${names.trim().split(/\s+/).join('|').replaceAll('.', '[./]')})[./]`);

const BUILD_TOOLS = `org.apache.maven org.codehaus.plexus org.gradle org.apache.tools.ant org.jetbrains.kotlin scala.tools
  dotty.tools sbt xsbt org.eclipse.jdt com.sun.tools`;
const BUILD_TOOL = packages(BUILD_TOOLS);
const TEST_WORKER = packages('org.apache.maven.surefire org.apache.tools.ant.taskdefs');
const GRADLE = packages('org.gradle');
const COMPILER_COMMAND =
  /^jdk\.compiler\/com\.sun\.tools\.javac\.Main|GradleWorkerMain .?Gradle Worker Daemon/;
const TOOL =
  packages(`${BUILD_TOOLS} worker.org.gradle junit org.junit org.testng org.opentest4j org.apiguardian org.hamcrest
  org.assertj org.mockito net.bytebuddy org.objenesis org.jacoco org.springframework.boot.loader org.fest
  com.google.common.truth org.easymock org.awaitility kotlin.test io.kotest io.mockk`);
const LANGUAGES = 'kotlin kotlinx.coroutines scala groovy';
const LANGUAGE = packages(LANGUAGES);
const SUPPORT = packages(`${LANGUAGES} org.slf4j ch.qos.logback org.apache.log4j org.apache.logging`);
const JDK = packages('java jdk sun com.sun.proxy');

/** With these options, the JVM would store rewritten classes, or checksums of them, in the user's files. */
const STORES_CLASSES =
  /^-XX:(?:ArchiveClassesAtExit|\+AutoCreateSharedArchive|\+RecordDynamicDumpInfo|DumpLoadedClassList|AOTMode=(?:record|create)|AOTCacheOutput)|^-Xshare:dump|(?<=^-javaagent:[^=]*)jacoco(?=[^/=]*(?:=|$))/;
const SITES_OFF = '-Dfaultline.sites=false';
/** As the kernel has them, cut to 15 characters. */
const SERVICE_THREAD = new RegExp(
  '^(?:VM (?:Thread|Periodic Tas)|(?:Par)?GC Thread#.*|G1 .*|[ZX](?:Director|Driver|Stat|Un[cm]|Worker).*|RuntimeWorker#.*|Shenandoah .*|CMS .*|' +
    'C[12] CompilerThre|JVMCI.*|Sweeper thread|Service Thread|Monitor Deflati|Notification Th|Signal Dispatch|Attach Listener|' +
    'Reference Handl|Finalizer|Common-Cleaner|Cleaner-\\d+|Str(?:ing)?Dedup.*|ArchiveWorkerTh)$',
);

/** Which classes of a JVM may be under test. Maven, Ant and sbt can run a project's folders of classes in their own JVM. */
export type TestedClasses = 'all' | 'folders' | 'none';

/** Takes the first class that a JVM loads, and its main class with the arguments. */
export function testedClassesOf(firstClass: string, command: string): TestedClasses {
  if (GRADLE.test(firstClass) || COMPILER_COMMAND.test(command)) return 'none';
  return BUILD_TOOL.test(firstClass) && !TEST_WORKER.test(firstClass) ? 'folders' : 'all';
}

/** Gradle's test workers load libraries from its installation. */
export const isToolJar = (path: string): boolean =>
  /\/gradle(?:-\d[^/]*)?\/lib\/(?:plugins\/)?[^/]+$/.test(path);
export const isBuildToolClass = (name: string): boolean => BUILD_TOOL.test(name);
export const isToolClass = (name: string): boolean => TOOL.test(name);
export const isLanguageClass = (name: string): boolean => LANGUAGE.test(name);
export const isSupportClass = (name: string): boolean => SUPPORT.test(name);
export const isJdkClass = (name: string): boolean => JDK.test(name);
export const isServiceThread = (name: string): boolean => SERVICE_THREAD.test(name);

/** Returns the option because of which a JVM gets no sites, without its value. */
export function findExcludingOption(options: readonly string[]): string | undefined {
  if (options.includes(SITES_OFF)) return SITES_OFF;
  return options.map((option) => STORES_CLASSES.exec(option)?.[0]).find(Boolean);
}

/** Returns how the names of a project's classes start, such as `org.apache.zookeeper.`, given one of them. */
export function projectPrefix(name: string): string {
  const prefix = /^(?:[a-z]{2,3}\/(?:(?:apache|eclipse|github|google)\/)?)?[^/]+\//.exec(name)?.[0] ?? '';
  return prefix.replaceAll('/', '.');
}
