def adapt(KafkaService):
    """Starts the Kerberos server only for GSSAPI. By default the suite starts it for every SASL mechanism."""
    start = KafkaService.start_minikdc_if_necessary

    def start_for_kerberos(self, add_principals=""):
        if self.security_config.has_sasl_kerberos:
            start(self, add_principals)

    KafkaService.start_minikdc_if_necessary = start_for_kerberos
