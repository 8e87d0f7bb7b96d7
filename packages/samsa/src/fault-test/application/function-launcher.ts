import type * as api from '../../../types/testing.d.ts'
import { describeThrown, notRun } from '../finding.ts'
import type { Launcher } from './launcher.ts'

export function formatPlanOption(plan: readonly string[]): string {
  return `Add the option plan: [${plan.map((fault) => `'${fault}'`).join(', ')}] to faultTest.`
}

/** Runs the application in this process, through the `start` option of `faultTest`. */
export function createFunctionLauncher(options: api.FaultTestOptions): Launcher {
  return {
    startsProcesses: false,
    formatRepeat: formatPlanOption,
    async start({ onExit, ...context }) {
      const exit = (error?: unknown): void => {
        const details = error === undefined ? undefined : describeThrown(error)
        onExit({ outcome: 'application-failed', text: 'The application called exit.', details })
      }
      const started = await options.start({ ...context, exit })
      const application = typeof started === 'function' ? { stop: started } : started
      if (typeof application?.stop !== 'function')
        throw notRun('start must return the function that stops the application, or { stop }.')
      // A client that is closed may never settle its pending sends, whose outcome is then unknown.
      const stopped = Promise.withResolvers<never>()
      stopped.promise.catch(() => {})
      return {
        async stop() {
          try {
            await application.stop()
          } finally {
            stopped.reject(new Error('the application has stopped'))
          }
        },
        ...(application.send && {
          send: async (record) => Promise.race([application.send!(record), stopped.promise]),
        }),
      }
    },
  }
}
