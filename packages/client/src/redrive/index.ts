export { type DeadLetter, toText } from './dead-letter.ts'
export { findCompacted, findDeadLetterTopic, findTargetTopics } from './find-topics.ts'
export { Redrive } from './redrive.ts'
export type { Tally } from './tally.ts'
