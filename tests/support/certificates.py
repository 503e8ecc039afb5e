"""Self-signed certificates for test servers."""
import subprocess


def make_certificate(directory, name, address):
    """Returns the paths of a new certificate for an IP address, and of its key."""
    certificate, key = directory / f"{name}.pem", directory / f"{name}.key"
    subprocess.run(["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:prime256v1", "-nodes",
                    "-subj", f"/CN={name}", "-addext", f"subjectAltName=IP:{address}",
                    "-keyout", key, "-out", certificate],
                   check=True, capture_output=True)
    return certificate, key
