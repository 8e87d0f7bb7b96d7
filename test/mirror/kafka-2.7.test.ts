import { testOldSource } from './support/old-source.ts'

testOldSource('2.7.2')
