import { defineRecord, bool, string } from '../../../dsl/index.ts'
import type { StoredSchema } from '../../../dsl/index.ts'

/** Principal of a client inside a forwarded request. */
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
