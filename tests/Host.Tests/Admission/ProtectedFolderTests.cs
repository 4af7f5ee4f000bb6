using Wetware.Client.Identity;
using Wetware.Host.Backup;
using Wetware.Host.Platform.Storage;
using Wetware.Testing;

namespace Wetware.Host.Tests.Admission;

/// <summary>The small files that protect a node of a closed cluster.</summary>
public sealed class ProtectedFolderTests
{
    [Fact]
    public void No_flipped_bit_changes_the_saved_policy()
    {
        const string Policy = "[anyone]\nqueues.read = 'a/*'\n";
        var file = PolicyCopy.Seal(Policy);
        Assert.Equal((Policy, Policy, ""), (PolicyCopy.Open(file), PolicyCopy.Open(Policy), PolicyCopy.Seal("")));
        for (var bit = 0; bit < 8 * Policy.Length; bit++)
        {
            var flipped = file.ToCharArray();
            flipped[bit / 8] ^= (char)(1 << (bit % 8));
            Assert.Null(PolicyCopy.Open(new(flipped)));
        }
    }

    [Fact]
    [Long]
    public async Task A_verification_names_each_missing_one()
    {
        await using var cluster = new TestCluster();
        var folder = Path.Combine(cluster.Folder, "one");
        string[] files =
        [
            Path.Combine(folder, "policy"),
            Path.Combine(folder, "security"),
            IdentityFile.CertificateOf(Path.Combine(folder, "identity.pem")),
        ];
        await using (await cluster.StartClosedAsync("one"))
        {
            await Eventually.TrueAsync(() => files.All(File.Exists));
        }

        foreach (var file in files)
        {
            File.Move(file, file + ".away");
            Assert.StartsWith($"{file} is missing", Assert.Single(Verifier.Verify(folder).Problems), StringComparison.Ordinal);
            File.Move(file + ".away", file);
        }
    }
}
