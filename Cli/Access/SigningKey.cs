using System.CommandLine;
using Wetware.Client.Identity;
using Wetware.Core;
using Wetware.Core.Files;
using Wetware.Core.Identity;
using Wetware.Host;

namespace Wetware.Cli.Access;

/// <summary>The key with which a command signs certificates or revocations: an authority's, or the one that a secret gives.</summary>
/// <param name="Key">The key.</param>
/// <param name="Ledger">The record of what an authority has signed; null for a secret, which many hold.</param>
internal sealed record SigningKey(PeerKey Key, AuthorityLedger? Ledger) : IDisposable
{
    /// <summary>Takes the first that there is: the file of <c>--key</c>, a given secret, authority.pem, and the automatic secret.</summary>
    /// <exception cref="StorageException">The authority's file cannot be used.</exception>
    public static SigningKey Load(ParseResult parsed, Option<string> key, SecretOptions secrets, string ns)
    {
        var file = parsed.GetValue(key)!;
        var secret = parsed.GetResult(key) is { Implicit: false } ? null : FindSecret();
        if (secret is null)
        {
            return new(IdentityFile.Load(file), new AuthorityLedger(file));
        }

        if (secret.IsAutomatic)
        {
            Console.Error.WriteLine($"ww: there is no {file}, so this is signed with {secret}");
        }

        return new(SecretAuthority.KeyOf(secret, ns), null);

        ClusterSecret? FindSecret() =>
            secrets.FindGiven(parsed)
            ?? (File.Exists(file) ? null : SecretFiles.FindOwn() ?? SecretFiles.FindIn(RuntimeOptions.Default.DataFolder));
    }

    public void Dispose() => Key.Dispose();
}
