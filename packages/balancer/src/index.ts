export { balancer, createBalancer } from './balancer.ts'
export { endpoints } from './rest/balancer-api.ts'
