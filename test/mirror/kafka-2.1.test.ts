import { testOldSource } from './support/old-source.ts'

testOldSource('2.1.1')
