/**
 * Generates the pages of docs/ that derive from tables in the sources. With `--check`, only lists the stale pages
 * and exits with 1 if there are any.
 */
import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import { errorCodes } from '@samsa/base/error-codes'
import { brokerHandlers, controllerHandlers, describedKeys, describedMetrics } from '@samsa/broker'
import { describeCommands } from '@samsa/cli/commands'
import { apisByKey } from '@samsa/protocol'
import { ARCHITECTURE_PAGE, withPackageImports } from './docs/architecture-page.ts'
import { commandLinePages, COMMAND_LINE_PAGE } from './docs/command-line-pages.ts'
import { configurationPage, CONFIGURATION_PAGE } from './docs/configuration-page.ts'
import { coveragePage, COVERAGE_PAGE, type ServedApis } from './docs/coverage-page.ts'
import { keyPages } from './docs/key-pages.ts'
import type { Page } from './docs/markdown.ts'
import { metricsPage, METRICS_PAGE } from './docs/metrics-page.ts'
import { errorsPage, ERRORS_PAGE } from './docs/errors-page.ts'
import {
  performanceChart,
  performancePage,
  PERFORMANCE_CHART,
  PERFORMANCE_PAGE,
  PERFORMANCE_RESULTS,
  type BenchmarkResults,
  withHeadlines,
} from './docs/performance.ts'

const apis = [...apisByKey.values()].filter((api) => api !== undefined)
const served = (handlers: typeof brokerHandlers | typeof controllerHandlers): ServedApis =>
  new Map(handlers.map((handler) => [handler.api.key, handler]))

const resolvePath = (path: string): string => fileURLToPath(new URL(`../${path}`, import.meta.url))
const readText = (path: string): string => readFileSync(resolvePath(path), 'utf8')
const results = JSON.parse(readText(PERFORMANCE_RESULTS)) as BenchmarkResults

const pages: readonly Page[] = [
  { path: ERRORS_PAGE, text: errorsPage(errorCodes) },
  ...commandLinePages(readText(COMMAND_LINE_PAGE), await describeCommands()),
  ...keyPages,
  {
    path: ARCHITECTURE_PAGE,
    text: withPackageImports(readText(ARCHITECTURE_PAGE), resolvePath('packages')),
  },
  { path: CONFIGURATION_PAGE, text: configurationPage(describedKeys()) },
  { path: METRICS_PAGE, text: metricsPage(describedMetrics()) },
  {
    path: COVERAGE_PAGE,
    text: coveragePage(apis, served(brokerHandlers), served(controllerHandlers)),
  },
  { path: PERFORMANCE_PAGE, text: performancePage(readText(PERFORMANCE_PAGE), results) },
  { path: 'README.md', text: withHeadlines(readText('README.md'), results) },
  { path: PERFORMANCE_CHART, text: performanceChart(results) },
]

const isCheck = process.argv.includes('--check')
for (const { path, text } of pages) {
  const file = resolvePath(path)
  if (existsSync(file) && readFileSync(file, 'utf8') === text) continue
  process.stdout.write(`${path} ${isCheck ? 'is stale: run pnpm generate' : 'written'}\n`)
  if (isCheck) process.exitCode = 1
  else writeFileSync(file, text)
}
