import { expect, test } from 'vitest';
import { testedClassesOf } from './scope.ts';

const GRADLE_WORKER = 'worker.org.gradle.process.internal.worker.GradleWorkerMain';

test.each([
  ['app.Main', 'all'],
  ['org.codehaus.plexus.classworlds.launcher.Launcher test', 'folders'],
  ['org.apache.maven.surefire.booter.ForkedBooter', 'all'],
  ['org.gradle.launcher.daemon.bootstrap.GradleDaemon 9.3.1', 'none'],
  [`${GRADLE_WORKER} 'Gradle Worker Daemon 1'`, 'none'],
  [`${GRADLE_WORKER} 'Gradle Test Executor 1'`, 'all'],
])('in a JVM that runs `%s`, the classes under test are: %s', (command, expected) => {
  expect(testedClassesOf(command.split(' ', 1)[0]!, command)).toBe(expected);
});
