/** A self-signed certificate for `localhost`, for the TLS servers that tests start. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createTemporaryDirectory } from '../temporary-directory.ts';

export const CERTIFICATE = `-----BEGIN CERTIFICATE-----
MIIBljCCATugAwIBAgIUSMNXWt6EfK0IshVWqLaUegFHcwcwCgYIKoZIzj0EAwIw
FDESMBAGA1UEAwwJbG9jYWxob3N0MCAXDTI2MTIyMDAxMTIyOVoYDzIxMjYxMTI2
MDExMjI5WjAUMRIwEAYDVQQDDAlsb2NhbGhvc3QwWTATBgcqhkjOPQIBBggqhkjO
PQMBBwNCAATp4fwQAxiUzqgWkhZGC7SRNNKu3qds0jLH1AFl9kOoVeBRrgbOvuN3
EH2Zwg/32qxyokQsWFsuZUvhaumjwyD4o2kwZzAdBgNVHQ4EFgQUbvSj0Kil2rEM
/xTRfYhmTPqEmDQwHwYDVR0jBBgwFoAUbvSj0Kil2rEM/xTRfYhmTPqEmDQwDwYD
VR0TAQH/BAUwAwEB/zAUBgNVHREEDTALgglsb2NhbGhvc3QwCgYIKoZIzj0EAwID
SQAwRgIhAN0ojrKcDQpakZpAo/1vwadeguMgrqSnSHDupmzezdCbAiEApO++DyWZ
LNTY4qkJ5YWqDXVWjmVmq57HFxnmCT7ZFqw=
-----END CERTIFICATE-----
`;

export const PRIVATE_KEY = `-----BEGIN PRIVATE KEY-----
MIGHAgEAMBMGByqGSM49AgEGCCqGSM49AwEHBG0wawIBAQQg+Q0EZKN/soql6ms1
qqG8Vk+aZCaMPdmcx7eLZ5CDKd6hRANCAATp4fwQAxiUzqgWkhZGC7SRNNKu3qds
0jLH1AFl9kOoVeBRrgbOvuN3EH2Zwg/32qxyokQsWFsuZUvhaumjwyD4
-----END PRIVATE KEY-----
`;

/** Another one, for `other.example`. */
export const OTHER_CERTIFICATE = `-----BEGIN CERTIFICATE-----
MIIBhzCCAS2gAwIBAgIUSk40p9scjMwYodtgBMBaz2AGPc4wCgYIKoZIzj0EAwIw
GDEWMBQGA1UEAwwNb3RoZXIuZXhhbXBsZTAgFw0yNjEyMjAwNzE3MjBaGA8yMTI2
MTEyNjA3MTcyMFowGDEWMBQGA1UEAwwNb3RoZXIuZXhhbXBsZTBZMBMGByqGSM49
AgEGCCqGSM49AwEHA0IABDIkDi3yWhGEbY2/P8wVbqRhJxbAvsrzUt1MT8iYZ/Z0
cpnbbwHJKIB3swLWj2fw21H3NWEcdfpfyw6MZti2fNqjUzBRMB0GA1UdDgQWBBS4
Muyd4xpePDn0E8ox+6oQQpnKIjAfBgNVHSMEGDAWgBS4Muyd4xpePDn0E8ox+6oQ
QpnKIjAPBgNVHRMBAf8EBTADAQH/MAoGCCqGSM49BAMCA0gAMEUCIBpGOTcmiV7A
DdNuZ9+NfKe4lQ8jbtY7iKN0bV3nnQ5LAiEA2k8XQCVR4U8g6sLnSFS8/fmqGjs3
QGYZrZdcylq02Go=
-----END CERTIFICATE-----
`;

export const OTHER_PRIVATE_KEY = `-----BEGIN PRIVATE KEY-----
MIGHAgEAMBMGByqGSM49AgEGCCqGSM49AwEHBG0wawIBAQQgGVcJGqhDw1ytWLxM
oMCu/kvkfmL3+dPxTjxf1eapZa6hRANCAAQyJA4t8loRhG2Nvz/MFW6kYScWwL7K
81LdTE/ImGf2dHKZ228BySiAd7MC1o9n8NtR9zVhHHX6X8sOjGbYtnza
-----END PRIVATE KEY-----
`;

/** Writes the test certificate to files, and returns redis-server's options for them. */
export function certificateFiles(): readonly string[] {
  const dir = createTemporaryDirectory();
  const [certificate, key] = [join(dir, 'cert.pem'), join(dir, 'key.pem')];
  writeFileSync(certificate, CERTIFICATE);
  writeFileSync(key, PRIVATE_KEY);
  return ['--tls-cert-file', certificate, '--tls-key-file', key, '--tls-ca-cert-file', certificate];
}
