import { NodeNet, runNetThread } from '@samsa/base/node'
import { createPoisoningProgram } from './poisoning-program.ts'

runNetThread((port) => createPoisoningProgram(port), new NodeNet())
