/** Every operation's input and output. The browser imports this file and those that it names, as types only. */
import type { SessionContract } from './frame/types.ts'
import type { TopicContract } from './topics/types.ts'

export interface Contract extends SessionContract, TopicContract {}
