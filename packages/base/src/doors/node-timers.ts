import timers from 'node:timers'

/**
 * Node's real timer functions, captured at load time. A test that fakes the global timers (`vi.useFakeTimers()`)
 * therefore does not freeze a broker running in the same process.
 */
export const setTimeout: typeof timers.setTimeout = timers.setTimeout
export const clearTimeout: typeof timers.clearTimeout = timers.clearTimeout
export const setInterval: typeof timers.setInterval = timers.setInterval
export const clearInterval: typeof timers.clearInterval = timers.clearInterval
export const setImmediate: typeof timers.setImmediate = timers.setImmediate
