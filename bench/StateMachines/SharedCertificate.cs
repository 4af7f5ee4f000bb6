using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Wetware.Bench.StateMachines;

/// <summary>The certificate that all members of a system use for mutual TLS.</summary>
internal static class SharedCertificate
{
    private const string FileName = "member.pfx";

    public static void Write(string folder)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using var certificate = new CertificateRequest("CN=localhost", key, HashAlgorithmName.SHA256).CreateSelfSigned(
            DateTimeOffset.UtcNow.AddDays(-1),
            DateTimeOffset.UtcNow.AddDays(1)
        );
        File.WriteAllBytes(Path.Combine(folder, FileName), certificate.Export(X509ContentType.Pkcs12));
    }

    public static X509Certificate2 Read(string folder) =>
        X509CertificateLoader.LoadPkcs12FromFile(Path.Combine(folder, FileName), password: null);
}
