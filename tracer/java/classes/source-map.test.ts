import { expect, test } from 'vitest';
import { SourceMap } from './source-map.ts';

/** A class's source map (JSR 45), in the form that Kotlin 2.3 writes. */
const KOTLIN = `SMAP
Bank.kt
Kotlin
*S Kotlin
*F
+ 1 Bank.kt
bank/BankKt
+ 2 fake.kt
kotlin/jvm/internal/FakeKt
+ 3 Guards.kt
util/GuardsKt
+ 4 _Collections.kt
kotlin/collections/CollectionsKt___CollectionsKt
*L
1#1,45:1
1#2:46
14#3,5:47
1915#4,2:52
*S KotlinDebug
*F
+ 1 Bank.kt
bank/BankKt
*L
22#1:47,5
27#1:52,2
*E
`;
const OLD_KOTLIN = KOTLIN.replace('*S KotlinDebug', '*E\n$&').replace('22#1:47,5', '22#1,5:47');
const JSP = 'SMAP\r\na_jsp.java\r\nJSP\r\n*S JSP\r\n*F\r\n3 a.jsp\r\n*L\r\n1#3:60\r\n5,2:70,3\r\n*E\r\n';

test.each([
  ["the file's own code", KOTLIN, 45, ['bank/Bank.kt:45']],
  ['an inline function', KOTLIN, 49, ['util/Guards.kt:16', 'bank/Bank.kt:22']],
  ['an inline function in Kotlin 1.3', OLD_KOTLIN, 49, ['util/Guards.kt:16', 'bank/Bank.kt:22']],
  ["an inline function of Kotlin's library", KOTLIN, 53, ['bank/Bank.kt:27']],
  ['code without a source', KOTLIN, 46, []],
  ['an unknown number', KOTLIN, 54, undefined],
  ['a line that has several numbers', JSP, 75, ['a.jsp:6']],
  ['a text that is no map', 'debug', 1, undefined],
])('finds the lines of %s', (_, text, number, expected) => {
  expect(new SourceMap(text).linesOf(number)?.map(({ file, line }) => `${file}:${line}`)).toEqual(expected);
});
