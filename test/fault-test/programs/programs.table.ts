import { commandPrograms } from './commands.ts'
import { servicePrograms } from './kafkajs-services.ts'
import { kafkajsPrograms } from './kafkajs.ts'
import { platformaticPrograms } from './platformatic.ts'
import type { Program } from './program.ts'
import { queuePrograms } from './queue.ts'

export const programs: Readonly<Record<string, Program>> = {
  ...kafkajsPrograms,
  ...servicePrograms,
  ...platformaticPrograms,
  ...queuePrograms,
  ...commandPrograms,
}
