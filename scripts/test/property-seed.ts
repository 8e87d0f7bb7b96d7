/** Property tests make the same cases in every run, so that a failure is the change's. `SAMSA_PROPERTY_SEED` makes others. */
import fc from 'fast-check'

fc.configureGlobal({ seed: Number(process.env['SAMSA_PROPERTY_SEED'] ?? 1) })
