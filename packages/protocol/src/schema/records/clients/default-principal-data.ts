import { defineRecord, bool, string } from '../../../dsl/index.ts'
import type { StoredSchema } from '../../../dsl/index.ts'

/** The client's principal, as a broker sends it with a request that it forwards to the controller. */
export const defaultPrincipalData: StoredSchema = defineRecord({
  origin: 'clients',
  name: 'DefaultPrincipalData',
  versions: '0',
  flexible: '0+',
  fields: {
    type: string({ about: 'Type of the principal, such as User.' }),
    name: string({ about: 'Name of the principal.' }),
    tokenAuthenticated: bool({
      about: 'Whether the client authenticated with a delegation token.',
    }),
  },
})
