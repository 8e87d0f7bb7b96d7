export { selects } from '../kube/selector.ts'
