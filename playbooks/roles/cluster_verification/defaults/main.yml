---
# A manual install checks 120 times, 5 s apart.
cluster_verification_retries: 120
cluster_verification_delay_seconds: 5
