/**
 * Vitest writes a worker's compile cache only when the worker exits. Writing it before each test file saves every
 * worker that starts later several seconds of stripping types from the same sources.
 */
import { flushCompileCache } from 'node:module'

flushCompileCache()
