import type { BuildOptions } from 'esbuild'

/**
 * Prepended to each bundle. Restores two features of ES modules in CommonJS: strict mode, and `import.meta.url`,
 * which the code uses to find neighboring files.
 */
const banner = `'use strict';const bundleUrl = require('node:url').pathToFileURL(__filename).href`

/** esbuild options shared by all bundles. */
export const scriptOptions: BuildOptions = {
  bundle: true,
  platform: 'node',
  // Use CommonJS, because V8's code cache includes lazily compiled functions for a CommonJS script but not for an
  // ES module.
  format: 'cjs',
  outExtension: { '.js': '.cjs' },
  define: { 'import.meta.url': 'bundleUrl' },
  supported: { 'dynamic-import': false },
  legalComments: 'none',
  // Strip comments, so that the bundle is pure ASCII and V8 stores one byte per character instead of two. Limit the
  // line length, because Node prints the source line with an uncaught error.
  minifyWhitespace: true,
  lineLimit: 120,
  banner: { js: banner },
  logLevel: 'warning',
}
