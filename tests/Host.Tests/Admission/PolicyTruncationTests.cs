using System.Text;
using FsCheck.Fluent;
using Microsoft.Extensions.Logging.Abstractions;
using Wetware.Client;
using Wetware.Core;
using Wetware.Core.Identity;
using Wetware.Host.Access;
using Wetware.Host.Platform.Storage;
using Wetware.Host.Sessions;
using Wetware.Protocol.Changes;
using Wetware.Testing;
using Property = Wetware.Testing.Property;

namespace Wetware.Host.Tests.Admission;

/// <summary>Policies that are cut off at any byte, with and without the markers that enclose a whole one.</summary>
[Medium]
public sealed class PolicyTruncationTests : IAsyncDisposable
{
    private const string Begin = "# wetware-begin\n";
    private const string End = "# wetware-end\n";

    private static readonly string[] s_lines =
    [
        "view = true",
        "queues.publish = \"tenant-a/*\"",
        "queues.read = [\n  'tenant-ä/*',\n  \"\"\"reports/*\"\"\",\n]",
        "queues.bytes-max = 1_000_000",
        "pubsub.subscribe = 2024",
        "processes.count-max = 40",
        "processes.memory-bytes-max = '64MiB'",
        "# the end of a tenant",
    ];

    private static readonly Encoding[] s_encodings = [new UTF8Encoding(false), Encoding.UTF8, Encoding.Unicode];

    private readonly TestCluster _cluster = new();

    private static CancellationToken Limit => TestContext.Current.CancellationToken;

    public ValueTask DisposeAsync() => _cluster.DisposeAsync();

    [Fact]
    [Long]
    public void Each_prefix_of_a_marked_policy_is_refused_or_grants_nobody_more()
    {
        var peers = NewPeers();
        string[] headers = ["[anyone]", "[role.shop]", $"[peer.{peers[0]}]", $"[peer.{peers[1]}]"];
        var line = Gen.Zip(Gen.Choose(0, headers.Length - 1), Gen.Choose(0, s_lines.Length - 1));
        var cases = Gen.Zip(Gen.ArrayOf(line).Resize(8), Gen.Choose(0, 11));
        Property.Check(
            Arb.From(cases, static one => Enumerable.Range(0, one.Item1.Length).Select(i => (Without(one.Item1, i), one.Item2))),
            one =>
            {
                var (lines, form) = one;
                var sections =
                    from chosen in lines.Append((2, 0)).Distinct()
                    group s_lines[chosen.Item2] by headers[chosen.Item1] into section
                    select $"{section.Key}\n{string.Join('\n', section)}\n";
                var text = (Begin + string.Concat(sections) + End).ReplaceLineEndings(form % 2 == 0 ? "\n" : "\r\n");
                Assert.Empty(FindWideningCuts(text, s_encodings[form % 3], peers, hasAuthority: form >= 6));
            },
            cases: 20
        );

        static (int, int)[] Without((int, int)[] all, int index) => [.. all[..index], .. all[(index + 1)..]];
    }

    /// <summary>
    /// In each of these policies, a truncation grants more rights. This also shows that the property test above can fail.
    /// </summary>
    [Theory]
    [InlineData("[peer.ONE]\n[peer.TWO]\n[role.shop]\nqueues.publish = 'a/*'\nqueues.bytes-max = 100\n")]
    [InlineData("[peer.ONE]\n[peer.TWO]\nprocesses.count-max = 4\nprocesses.memory-bytes-max = '64MiB'\n")]
    [InlineData("[peer.ONE]\n[peer.TWO]\npubsub.subscribe = 2024\n")]
    public void Only_the_markers_make_such_a_policy_safe(string policy)
    {
        var peers = NewPeers();
        var text = policy.Replace("ONE", $"{peers[0]}", StringComparison.Ordinal).Replace("TWO", $"{peers[1]}", StringComparison.Ordinal);
        Assert.NotEmpty(FindWideningCuts(text, s_encodings[0], peers, hasAuthority: false));
        Assert.Empty(FindWideningCuts(Begin + text + End, s_encodings[0], peers, hasAuthority: false));
    }

    [Theory]
    [InlineData("# Tenants\n  #WETWARE-BEGIN \r\n[anyone]\n## wetware-end\n\n# a note", null)]
    [InlineData("\uFEFF" + Begin + "[anyone]\n", "test.toml is cut off")]
    [InlineData(Begin + "[anyone]\nqueues = 'tenant", "test.toml is cut off")]
    [InlineData("# wetware-begn\n[anyone]\n" + End, "test.toml:3: '# wetware-end' needs '# wetware-begin'")]
    [InlineData("[anyone]\n" + Begin + End, "test.toml:2: only comments can come before")]
    [InlineData(Begin + "[anyone]\n" + End + "view = true", "test.toml:4: only comments can come after")]
    [InlineData(Begin + "[anyone]\n# wetware-end of the common rights\n[role.a]\n" + End, "test.toml:4: only comments can come after")]
    public void The_markers_enclose_all_content(string text, string? error)
    {
        var failure = Record.Exception(() => PolicyReader.Read(text, "test.toml", ServiceNames.All));
        Assert.Equal(error is null, failure is null);
        Assert.StartsWith(error ?? "", failure?.Message ?? "", StringComparison.Ordinal);
    }

    [Fact]
    public void A_policy_that_an_earlier_release_has_stored_applies_whatever_its_comments() =>
        Assert.Equal(1, PolicyReader.Read(Begin + "[anyone]", "stored", ServiceNames.All, isStored: true).Count);

    [Fact]
    [Simulated]
    public async Task A_founder_refuses_a_cut_policy_at_each_start_and_from_an_operator()
    {
        var peers = NewPeers();
        var cut = $"{Begin}[peer.{peers[0]}]\nqueues.publish = 'a/*'\n";
        var whole = cut + "queues.bytes-max = 100\n" + End;
        var options = Listing(peers, hasAuthority: false);
        for (var start = 0; start < 2; start++)
        {
            await File.WriteAllTextAsync(options.PolicyFile!, cut, Limit);
            await IsCutOffAsync(WetwareNode.StartAsync(options with { DropSecurity = ["policy"] }, cancellationToken: Limit));

            await File.WriteAllTextAsync(options.PolicyFile!, whole, Limit);
            await using var node = await WetwareNode.StartAsync(options, cancellationToken: Limit);
            await IsCutOffAsync(node.Session.Members.Forced.SetPolicyAsync(cut, Limit));
            Assert.DoesNotContain((await node.Session.DryRun.SetPolicyAsync(whole, Limit)).Effects, IsUnmarked);
            Assert.Contains((await node.Session.DryRun.SetPolicyAsync(cut[Begin.Length..], Limit)).Effects, IsUnmarked);
        }

        static bool IsUnmarked(Effect effect) => effect.Remedy.Contains("wetware-begin", StringComparison.Ordinal);

        static async Task IsCutOffAsync(Task use) =>
            Assert.Contains("is cut off", (await Assert.ThrowsAnyAsync<WetwareException>(() => use)).Message, StringComparison.Ordinal);
    }

    /// <summary>Two listed clients, and a listed operator who has no section.</summary>
    private PeerId[] NewPeers() => [.. ((string[])["one", "two", "operator"]).Select(name => _cluster.Identity(name).Peer)];

    private WetwareOptions Listing(PeerId[] peers, bool hasAuthority) =>
        new()
        {
            Allow = [.. peers.Select(static peer => $"{peer}")],
            Authority = hasAuthority ? $"{_cluster.Authority.Peer}" : null,
            DataFolder = Path.Combine(_cluster.Folder, "node"),
            PolicyFile = Path.Combine(_cluster.Folder, "policy.toml"),
        };

    /// <summary>The lengths at which the first start, 'ww policy set' or a node accepts a prefix that grants somebody more.</summary>
    private List<int> FindWideningCuts(string text, Encoding encoding, PeerId[] peers, bool hasAuthority)
    {
        var options = Listing(peers, hasAuthority);
        var rules = new GrantRules(options, new(options), peers.ToHashSet());
        var client = _cluster.Authority.Peer;
        var shop = MembershipCertificate.Issue(_cluster.Authority, "ww", client, DateTimeOffset.UtcNow.AddDays(1), ["shop"]);
        Assert.True(MembershipCertificate.TryRead(shop, "ww", out var certificate));
        using var folder = DataFolder.Open(options.DataFolder!);
        byte[] bytes = [.. encoding.Preamble, .. encoding.GetBytes(text)];
        File.WriteAllBytes(options.PolicyFile!, bytes);
        var node = new PolicyWatch(options, folder, rules, NullLogger.Instance);
        var whole = rules.Policy!;

        var widening = new List<int>();
        for (var length = bytes.Length - 1; length >= 0; length--)
        {
            using (var file = File.OpenWrite(options.PolicyFile!))
            {
                file.SetLength(length);
            }

            var sent = text[..Math.Clamp(length, 1, text.Length)];
            Func<ClusterPolicy?>[] uses =
            [
                Start,
                () => node.Check(PolicyReader.RequireContent(PolicyReader.ReadFile(options.PolicyFile!, ServiceNames.All)).Text),
                () => node.Check(sent),
            ];
            if (Array.Exists(uses, Widens))
            {
                widening.Add(length);
            }
        }

        return widening;

        ClusterPolicy? Start()
        {
            _ = new PolicyWatch(options, folder, rules, NullLogger.Instance);
            return rules.Policy;
        }

        bool Widens(Func<ClusterPolicy?> use)
        {
            try
            {
                var cut = use();
                return peers.Any(peer => IsWider(rules.Decide(peer, null, cut), rules.Decide(peer, null, whole)))
                    || IsWider(rules.Decide(client, certificate, cut), rules.Decide(client, certificate, whole));
            }
            catch (WetwareOptionsException)
            {
                return false;
            }
        }
    }

    private static bool IsWider(SessionGrant cut, SessionGrant whole) =>
        GrantDifference.Beyond(cut, whole, ServiceNames.All).Count > 0
        || GrantDifference.LimitsOf(whole).Except(GrantDifference.LimitsOf(cut)).Any(limit => cut.Includes(limit.Split('.')[0]));
}
