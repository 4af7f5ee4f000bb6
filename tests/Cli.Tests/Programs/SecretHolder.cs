using Wetware.Client.Identity;
using Wetware.Core.Files;
using Wetware.Core.Identity;

namespace Wetware.Cli.Tests.Programs;

/// <summary>Keys for tests that dial a default node without a client.</summary>
internal static class SecretHolder
{
    /// <summary>A new key with a certificate from the automatic secret of the tests' user.</summary>
    public static PeerKey NewKey(string role)
    {
        var key = PeerKey.Create();
        key.Certificate = SecretAuthority.Certify(key, SecretFiles.FindOrCreateOwn(SecretFiles.UserFolder!), "ww", role);
        return key;
    }
}
