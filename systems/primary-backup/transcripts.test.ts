/**
 * Runs the transcripts in `transcripts/`. `systems/testing/transcripts.ts` describes their format and how to update
 * them.
 */
import { testTranscripts } from '../testing/transcripts.ts';
import { Transcript } from './testing/transcript.ts';

testTranscripts(new URL('./transcripts/', import.meta.url), () => new Transcript());
