import { CommandError } from '../frame/command-error.ts'

/** An invalid input record. The message is a sentence fragment, to which the caller adds the record's location. */
export class RecordInputError extends CommandError {}
