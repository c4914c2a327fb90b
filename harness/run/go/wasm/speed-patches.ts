/** Speeds up `encoding/gob`, in which the labs spend most of their CPU time. The patches do not change any result. */
import type { PatchSet } from './overlay.ts';

export const SPEED_PATCHES: PatchSet = {
  addedFiles: {
    'encoding/gob/faultline_encode.go': 'gob-encode.go',
    'encoding/gob/faultline_decode.go': 'gob-decode.go',
  },
  patches: [
    ['encoding/gob/encoder.go', /^type Encoder struct \{$/m, '$& faultlineSent []faultlineConcrete'],
    [
      'encoding/gob/encoder.go',
      /enc\.encode\(state\.b, reflect\.ValueOf\(info\.wire\), wireTypeUserInfo\)/,
      'enc.faultlineEncodeDefinition(state.b, info)',
    ],
    [
      'encoding/gob/encode.go',
      /helper != nil && helper\(state, value\)/,
      '$& || enc.faultlineEncodeSlice(state, value, op, elemIndir)',
    ],
    ['encoding/gob/decoder.go', /^type Decoder struct \{$/m, '$& faultlineTypes *faultlineTypes'],
    [
      'encoding/gob/decoder.go',
      /dec\.decodeValue\(tWireType, reflect\.ValueOf\(wire\)\)/,
      'dec.faultlineDecodeDefinition(id, wire)',
    ],
    ['encoding/gob/decode.go', /(dec\.err = dec\.)getDecEnginePtr/, '$1faultlineEngine'],
    // A shared engine must use the decoder that runs it, not the decoder that compiled it.
    ['encoding/gob/decode.go', /(?:state\.)?(dec\.decodeStruct\(\*enginePtr)/, 'state.$1'],
  ],
};
