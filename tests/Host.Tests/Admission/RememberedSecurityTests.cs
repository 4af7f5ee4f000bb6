using System.Text;
using Wetware.Core;
using Wetware.Core.Identity;
using Wetware.Host.Access;
using Wetware.Host.Backup;
using Wetware.Testing;

namespace Wetware.Host.Tests.Admission;

/// <summary>A security option that is left out by mistake stops the node, and opens nothing.</summary>
[Long]
[Simulated]
public sealed class RememberedSecurityTests : IAsyncDisposable
{
    private readonly TestCluster _cluster = new();

    private static CancellationToken Limit => TestContext.Current.CancellationToken;

    private string Authority => _cluster.Authority.Peer.ToString();

    public ValueTask DisposeAsync() => _cluster.DisposeAsync();

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_closed_folder_stays_closed_until_it_is_reopened(bool hasAuthority)
    {
        var open = Open("one");
        var closed = hasAuthority ? open with { Authority = Authority } : open with { Allow = [Authority] };
        await RunAsync(closed);
        await RefusedAsync(open, "closed cluster");
        await RefusedAsync(open with { Insecure = true, DropSecurity = ["authority"] }, "--open");
        await RunAsync(closed);
        await RunAsync(open with { Open = true });
        await RunAsync(open);
        await RunAsync(closed);
        await RefusedAsync(open, "closed cluster");
    }

    [Theory]
    [InlineData("policy", null)]
    [InlineData("revocations", "--drop-security policy")]
    [InlineData("identity.cert", "--drop-security authority")]
    public async Task A_folder_without_a_record_is_judged_by_its_evidence(string evidence, string? withList)
    {
        var open = Open("one");
        await RunAsync(open);
        File.Delete(Path.Combine(open.DataFolder, SecurityGuard.FileName));
        if (evidence == "identity.cert")
        {
            _cluster.Identity("one", MembershipCertificate.NodeRole);
        }
        else
        {
            await File.WriteAllTextAsync(Path.Combine(open.DataFolder, evidence), "", Limit);
        }

        await RefusedAsync(open, "closed cluster");
        if (withList is not null)
        {
            await RefusedAsync(open with { Allow = [Authority] }, withList);
        }

        await RunAsync(open with { Open = true });
        await RunAsync(open);
    }

    [Fact]
    public async Task An_authority_is_not_swapped_for_a_list_or_an_unrelated_key()
    {
        using var other = PeerKey.Create();
        var closed = Open("one") with { Authority = Authority };
        await RunAsync(closed);
        await RefusedAsync(closed with { Authority = null, Allow = [Authority] }, "--drop-security authority");
        await RefusedAsync(closed with { Authority = other.Peer.ToString() }, Authority);
        _cluster.Identity("one", KeyKind.Ecdsa, other, MembershipCertificate.NodeRole);
        await RefusedAsync(closed with { Authority = other.Peer.ToString() }, "--drop-security authority");
        await RunAsync(closed with { Authority = other.Peer.ToString(), DropSecurity = ["authority"] });
        await RunAsync(closed with { Authority = other.Peer.ToString() });
    }

    [Fact]
    public async Task A_successor_needs_no_confirmation_in_the_folder_or_after_a_restore()
    {
        using var next = PeerKey.Create();
        var file = await RotateAndBackUpAsync(next);
        await RunAsync(Open("one") with { Authority = next.Peer.ToString() });

        using var other = PeerKey.Create();
        var unrelated = Open("restored") with { Authority = other.Peer.ToString() };
        Assert.Contains($"--authority {next.Peer}", Restorer.Run(file, unrelated, progress: null).Advice, StringComparison.Ordinal);
        await RefusedAsync(unrelated, "--drop-security authority");
        await RunAsync(unrelated with { Authority = next.Peer.ToString() });
    }

    [Fact]
    public async Task Verify_finds_a_flipped_bit_in_the_record_the_revocations_and_the_certificate()
    {
        using var next = PeerKey.Create();
        await RotateAndBackUpAsync(next);
        var closed = Open("one") with { Authority = Authority };
        var sound = Verifier.Verify(closed.DataFolder);
        Assert.Empty(sound.Problems);
        Assert.Contains(sound.Found, static line => line.Contains("revocations, security, sequence (form only)", StringComparison.Ordinal));
        foreach (var name in new[] { "revocations", "identity.cert", SecurityGuard.FileName })
        {
            var path = Path.Combine(closed.DataFolder, name);
            var bytes = await File.ReadAllBytesAsync(path, Limit);
            // Change one letter, so that the file stays well-formed.
            bytes[Array.FindIndex(bytes, bytes.Length / 2, static one => one is >= (byte)'b' and <= (byte)'y')] ^= 1;
            await File.WriteAllBytesAsync(path, bytes, Limit);
            Assert.Contains(Verifier.Verify(closed.DataFolder).Problems, line =>
                line.StartsWith($"{path} is damaged", StringComparison.Ordinal)
            );
        }

        var refusal = await Assert.ThrowsAsync<StorageException>(() => WetwareNode.StartAsync(closed, cancellationToken: Limit));
        Assert.Contains("security is damaged; delete it", refusal.Message, StringComparison.Ordinal);
        File.Delete(Path.Combine(closed.DataFolder, SecurityGuard.FileName));
        File.Delete(Path.Combine(closed.DataFolder, "revocations"));
        _cluster.Identity("one", MembershipCertificate.NodeRole);
        await RunAsync(closed);
    }

    [Fact]
    public void Every_flipped_bit_of_the_file_is_noticed()
    {
        var file = new SecurityFile(
            new()
            {
                IsClosed = true,
                Authority = _cluster.Authority.Peer,
                HasPolicy = true,
            },
            "shop"
        );
        var bytes = Encoding.UTF8.GetBytes(file.ToText());
        Assert.Equal(file, SecurityFile.Parse(bytes));
        for (var bit = 0; bit < 8 * bytes.Length; bit++)
        {
            var damaged = bytes.ToArray();
            damaged[bit / 8] ^= (byte)(1 << (bit % 8));
            Assert.Null(SecurityFile.Parse(damaged));
        }
    }

    [Fact]
    public void A_restore_warns_if_nothing_closes_or_opens_the_cluster()
    {
        var report = new RestoreReport(1, 0, [], new(), Open("one"));
        Assert.Contains("records no secret", Assert.Single(report.Warnings), StringComparison.Ordinal);
        Assert.Empty(new RestoreReport(1, 0, [], new(), Open("one") with { Open = true }).Warnings);
        var closed = new RestoreReport(1, 0, [], new(), Open("one") with { Allow = [Authority] });
        Assert.Contains("revocations", Assert.Single(closed.Warnings), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_policy_file_is_remembered()
    {
        var policy = Path.Combine(_cluster.Folder, "policy.toml");
        await File.WriteAllTextAsync(policy, "[role.shop]\nview = true\n", Limit);
        var none = Open("one") with { Authority = Authority };
        await RunAsync(none with { PolicyFile = policy });
        await RefusedAsync(none with { DropSecurity = ["authority"] }, "--drop-security policy");
        await RunAsync(none with { DropSecurity = ["policy"] });
        await RunAsync(none);
    }

    [Fact]
    public async Task A_new_node_with_a_certificate_does_not_open_the_cluster_that_it_joins()
    {
        await using var one = await _cluster.StartClosedAsync("one");
        await one.WhenReadyAsync(Limit);
        _cluster.Identity("two", MembershipCertificate.NodeRole);
        await RefusedAsync(Open("two") with { Join = [one.Addresses[0].ToString()] }, "is closed");
        Assert.Equal((1, 0), (one.Groups[0].Voters.Length, one.Groups[0].Learners.Length));
    }

    [Fact]
    public async Task A_restored_backup_of_a_closed_cluster_stays_closed()
    {
        var file = Path.Combine(_cluster.Folder, "backup");
        await using (var one = await _cluster.StartClosedAsync("one"))
        {
            await one.Session.Keys.PutAsync("secret", "value"u8.ToArray(), default, Limit);
            using var backup = await one.Session.OpenBackupAsync(cancellationToken: Limit);
            await File.WriteAllBytesAsync(file, await backup.ReadAsync(0, (int)backup.Bytes, Limit), Limit);
        }

        var open = Open("restored");
        Assert.Contains($"--authority {Authority}", Restorer.Run(file, open, progress: null).Advice, StringComparison.Ordinal);
        await RefusedAsync(open, Authority);
        await RefusedAsync(open, Authority);
        await using var again = await WetwareNode.StartAsync(open with { Authority = Authority }, cancellationToken: Limit);
        Assert.NotNull(await again.Session.Keys.GetAsync("secret", Limit));
    }

    [Theory]
    [InlineData("")]
    [InlineData("access clnsed\n")]
    [InlineData("access open\nsomething\n")]
    public void A_damaged_record_counts_as_closed(string text) => Assert.True(SecurityRecord.Parse(text).IsClosed);

    private static async Task RunAsync(WetwareOptions options)
    {
        await using var node = await WetwareNode.StartAsync(options, cancellationToken: Limit);
        if (node.Consensus.IsFresh)
        {
            await node.WhenReadyAsync(Limit);
        }
    }

    private static async Task RefusedAsync(WetwareOptions options, string reason)
    {
        var refusal = await Assert.ThrowsAsync<WetwareOptionsException>(() => WetwareNode.StartAsync(options, cancellationToken: Limit));
        Assert.Contains(reason, refusal.Message, StringComparison.Ordinal);
    }

    private async Task<string> RotateAndBackUpAsync(PeerKey next)
    {
        var file = Path.Combine(_cluster.Folder, "backup");
        await using var one = await _cluster.StartClosedAsync("one");
        await one.Session.Members.RevokeAsync(MembershipCertificate.Succeed(_cluster.Authority, "ww", next), Limit);
        using var backup = await one.Session.OpenBackupAsync(cancellationToken: Limit);
        await File.WriteAllBytesAsync(file, await backup.ReadAsync(0, (int)backup.Bytes, Limit), Limit);
        var saved = Path.Combine(Open("one").DataFolder, "revocations");
        await Processes.Dialogue.UntilAsync(() => Task.FromResult(new FileInfo(saved) is { Exists: true, Length: > 0 }));
        return file;
    }

    private WetwareOptions Open(string name) =>
        WetwareOptions.Default with
        {
            DataFolder = Path.Combine(_cluster.Folder, name),
            IsIsolated = true,
            RaftTick = TimeSpan.FromMilliseconds(10),
        };
}
