using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Wetware.Core;
using Wetware.Core.Files;

namespace Wetware.Cli.Http;

/// <summary>The certificate of the HTTP port. Safe for concurrent use.</summary>
/// <param name="file">The PEM file with its chain.</param>
/// <param name="key">The PEM file with the private key; null if it is in the certificate's file.</param>
/// <exception cref="WetwareOptionsException">The files cannot be used.</exception>
internal sealed class HttpsCertificate(string file, string? key)
{
    private const int BytesMax = 1 << 20;

    private volatile SslStreamCertificateContext _context = Read(file, key);

    /// <summary>The options for a new connection.</summary>
    public SslServerAuthenticationOptions NewOptions() => new() { ServerCertificateContext = _context };

    /// <summary>Reads the files again.</summary>
    /// <exception cref="WetwareOptionsException">They cannot be used. The last certificate stays.</exception>
    public void Reload() => _context = Read(file, key);

    private static SslStreamCertificateContext Read(string file, string? key)
    {
        try
        {
            var text = TextFile.Read(file, BytesMax);
            using var pem = X509Certificate2.CreateFromPem(text, key is null ? text : TextFile.Read(key, BytesMax));
            var chain = new X509Certificate2Collection();
            chain.ImportFromPem(text);
            // Export the certificate and load it again, because TLS on Windows cannot use a key that was read from PEM.
            var certificate = X509CertificateLoader.LoadPkcs12(pem.Export(X509ContentType.Pkcs12), null);
            return SslStreamCertificateContext.Create(certificate, chain, offline: true);
        }
        catch (Exception failure)
            when (failure is IOException or UnauthorizedAccessException or CryptographicException or ArgumentException)
        {
            throw new WetwareOptionsException($"--http-certificate {file}: {failure.Message}");
        }
    }
}
