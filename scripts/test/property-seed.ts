/**
 * A fixed seed makes property tests generate the same cases in every run, so a new failure is caused by a code
 * change. Set `SAMSA_PROPERTY_SEED` to generate other cases.
 */
import fc from 'fast-check'

fc.configureGlobal({ seed: Number(process.env['SAMSA_PROPERTY_SEED'] ?? 1) })
