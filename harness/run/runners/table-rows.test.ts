import { expect, test } from 'vitest';
import { findTableRow } from './table-rows.ts';

/** The line with `FAILS` has the failure. */
function rowOf(source: string, message: string): string | undefined {
  const lines = source.split('\n');
  return findTableRow(lines, lines.findIndex((line) => line.includes('FAILS')) + 1, message);
}

const GO = `func TestParse(t *testing.T) {
	tests := []struct {
		in   string
		want int
	}{
		{"", 0},
		{"one, two", 2}, // "three"
		{"three", 1},
	}
	for _, tc := range tests {
		if got := Parse(tc.in); got != tc.want {
			t.Errorf("FAILS")
		}
	}
}`;
const GO_IN_HEADER = `func TestParse(t *testing.T) {
	for _, tc := range []struct{ in, want int }{
		{1, 2},
		{2, 4},
	} {
		t.Errorf("FAILS")
	}
}`;
const PYTHON = `ROWS = [(1, 2), (2, 4), (3, 6)]
class T(unittest.TestCase):
    def test_double(self):
        for n, want in ROWS:
            with self.subTest():
                self.assertEqual(double(n), want)  # FAILS`;
const JAVASCRIPT = `test('slugs', () => {
  const cases = [
    { title: 'A b', slug: 'a-b' },
    { title: 'Ü', slug: 'ue' },
  ];
  cases.forEach(({ title, slug }) => {
    assert.equal(slugOf(title), slug); // FAILS
  });
});`;

test.each([
  [GO, 'Parse("three") = 2, want 1', '{ "three" , 1 }'],
  [GO, 'Parse("") = 1, want 0', '{ "" , 0 }'],
  [GO_IN_HEADER, 'got 5, want 4', '{ 2 , 4 }'],
  [GO.replace(/\[\]struct[^]*1\},/, 'map[string]bool{"a": true, "b": false,'), 'Parse("b")', '"b" : false'],
  [PYTHON, 'AssertionError: 3 != 4', '( 2 , 4 )'],
  [PYTHON, 'AssertionError: 5 != 4', '( 2 , 4 )'],
  [PYTHON, 'AssertionError: 7 != 6', '( 3 , 6 )'],
  [JAVASCRIPT, "'u' == 'ue'", "{ title : 'Ü' , slug : 'ue' }"],
])('a failure is traced to its row (%#)', (source, message, row) => {
  expect(rowOf(source, message)).toBe(row);
});

test.each([
  ['a subtest that is named after its row', PYTHON.replace('subTest()', 'subTest(n=n)')],
  ['a loop that counts', PYTHON.replace('n, want in ROWS', 'n in range(2, 4)')],
  ['no loop', PYTHON.replace('for n, want in ROWS', 'if ROWS')],
])('%s has no row', (_, source) => {
  expect(rowOf(source, 'AssertionError: 3 != 4')).toBeUndefined();
});
