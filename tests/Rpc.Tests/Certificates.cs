using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Wetware.Rpc.Tests;

/// <summary>Two self-signed certificates, and the certificates that each side of a connection accepts.</summary>
/// <remarks>The system chooses the version of TLS, because macOS and Windows 10 have no server of 1.3.</remarks>
internal static class Certificates
{
    private static readonly X509Certificate2 s_server = Make("CN=server");
    private static readonly X509Certificate2 s_client = Make("CN=client");

    /// <summary>A server that accepts only the client's certificate.</summary>
    public static SslServerAuthenticationOptions Server() =>
        new()
        {
            ServerCertificate = s_server,
            ClientCertificateRequired = true,
            RemoteCertificateValidationCallback = (_, shown, _, _) => IsSame(shown, s_client),
        };

    /// <summary>A client that accepts only the server's certificate.</summary>
    /// <param name="impostor">Whether it uses a certificate that the server does not know.</param>
    public static SslClientAuthenticationOptions Client(bool impostor = false) =>
        new()
        {
            TargetHost = "server",
            ClientCertificates = [impostor ? s_server : s_client],
            RemoteCertificateValidationCallback = (_, shown, _, _) => IsSame(shown, s_server),
        };

    /// <summary>A client that expects another server.</summary>
    public static SslClientAuthenticationOptions ClientOfAnother()
    {
        var options = Client();
        options.RemoteCertificateValidationCallback = (_, shown, _, _) => IsSame(shown, s_client);
        return options;
    }

    private static bool IsSame(X509Certificate? shown, X509Certificate2 expected) =>
        shown is not null && shown.GetRawCertData().AsSpan().SequenceEqual(expected.RawDataMemory.Span);

    private static X509Certificate2 Make(string name)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest(name, key, HashAlgorithmName.SHA256);
        using var ephemeral = request.CreateSelfSigned(DateTimeOffset.UnixEpoch, DateTimeOffset.UnixEpoch.AddYears(200));

        // Windows and macOS cannot use a key for TLS that exists only in memory.
        return X509CertificateLoader.LoadPkcs12(ephemeral.Export(X509ContentType.Pkcs12), password: null);
    }
}
