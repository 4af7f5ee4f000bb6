using System.Security.Cryptography;
using Wetware.Core;
using Wetware.Core.Files;
using Wetware.Core.Identity;

namespace Wetware.Client.Identity;

/// <summary>
/// A peer's private key on disk: PKCS #8 in PEM, mode 0600. The membership certificate of the peer, if it has one, is stored next to it.
/// </summary>
internal static class IdentityFile
{
    /// <summary>The maximum size of a key file or a certificate file. A valid one has a few hundred bytes.</summary>
    private const int BytesMax = 64 << 10;

    /// <summary>Loads the key. Creates the file, and its folder, if they do not exist.</summary>
    /// <param name="path">The file.</param>
    /// <param name="kind">The kind of a new key.</param>
    /// <param name="provider">The cryptography library that implements the key.</param>
    /// <param name="isOfNode">
    /// Whether it is a node's own key, which is accepted with any mode. Its volume may set the mode, so the node corrects it or warns.
    /// </param>
    /// <exception cref="StorageException">The file cannot be used. It is never overwritten.</exception>
    public static PeerKey LoadOrCreate(
        string path,
        KeyKind kind = KeyKind.Ecdsa,
        CryptoProvider provider = CryptoProvider.Auto,
        bool isOfNode = false
    ) => Guard(path, () =>
        {
            if (File.Exists(path))
            {
                return Read(path, provider, isOfNode);
            }

            var key = PeerKey.Create(kind, provider);
            PrivateFile.CreateFolder(path);
            PrivateFile.Write(path, key.ToPem());
            return key;
        });

    /// <summary>Loads the key from an existing file.</summary>
    /// <exception cref="StorageException">The file cannot be used.</exception>
    public static PeerKey Load(string path, CryptoProvider provider = CryptoProvider.Auto, bool isOfNode = false) =>
        Guard(path, () => Read(path, provider, isOfNode));

    /// <summary>The path of a key's certificate: identity.cert for identity.pem. The content is base64.</summary>
    public static string CertificateOf(string path) => Path.ChangeExtension(path, ".cert");

    /// <summary>Reads the certificate of a key; empty if there is none.</summary>
    /// <exception cref="FormatException">The file is not base64.</exception>
    public static byte[] ReadCertificate(string path) =>
        File.Exists(CertificateOf(path)) ? Convert.FromBase64String(TextFile.Read(CertificateOf(path), BytesMax).Trim()) : [];

    /// <summary>Loads a renewed certificate from disk into a key that is in use. An unusable file changes nothing.</summary>
    /// <param name="path">The file of the key.</param>
    /// <param name="key">The key.</param>
    /// <param name="ns">The cluster's name.</param>
    /// <returns>The new certificate; null if there is no certificate file, or the key already has that certificate.</returns>
    /// <exception cref="FormatException">The file is damaged, or belongs to another peer or cluster.</exception>
    /// <exception cref="IOException">The file cannot be read.</exception>
    /// <exception cref="UnauthorizedAccessException">The file cannot be read.</exception>
    public static MembershipCertificate? Renew(string path, PeerKey key, string ns)
    {
        var bytes = ReadCertificate(path);
        if (bytes.Length == 0 || key.Certificate.Span.SequenceEqual(bytes))
        {
            return null;
        }

        if (!MembershipCertificate.TryRead(bytes, ns, out var certificate) || certificate.Peer != key.Peer)
        {
            throw new FormatException("it belongs to another peer or cluster, or is damaged");
        }

        key.Certificate = bytes;
        return certificate;
    }

    private static PeerKey Read(string path, CryptoProvider provider, bool isOfNode)
    {
        var key = PeerKey.FromPem(TextFile.Read(path, BytesMax), ReadCertificate(path), provider);
        if (isOfNode || !PrivateFile.IsShared(path))
        {
            return key;
        }

        key.Dispose();
        throw new StorageException($"identity {path}: other users can read it; run chmod 600 on it");
    }

    private static PeerKey Guard(string path, Func<PeerKey> load)
    {
        try
        {
            return load();
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            throw new StorageException($"identity {path}: {StorageFault.Explain(failure)}", failure);
        }
        catch (Exception failure) when (failure is FormatException or ArgumentException or CryptographicException)
        {
            throw new StorageException($"identity {path}: {failure.Message}; restore it, or start without it as a new peer", failure);
        }
    }
}
