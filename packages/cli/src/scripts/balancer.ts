/** The entry point of `balancer.cjs`. */
export { runCommandLine } from './commands.ts'
