using Wetware.Client;
using Wetware.Core;
using Wetware.Core.Identity;
using Wetware.Host;
using static Wetware.Formats.ItemText;

namespace Wetware.Formats;

/// <summary>
/// What only a cluster with an authority, a policy file and a second member stores: the certificates of clients,
/// and that a member is drained. It has an archive of its own, with the data folder and the keys of the clients.
/// </summary>
internal static class AccessItems
{
    /// <summary>The first format with these items.</summary>
    public const int FormatMin = 10;

    private const string Restricted = "12D3KooWD3eckifWpRn9wQpMG9R9hX3sD158z7EqHWmweQAJU5SA";
    private const string Policy = $"[role.shop]\nview = true\n[peer.{Restricted}]\nview = true\n";

    public static async Task WriteAsync(string folder, CancellationToken limit)
    {
        using var authority = PeerKey.Create();
        var end = DateTimeOffset.UtcNow.AddYears(90);
        Certify("data/identity", end, MembershipCertificate.NodeRole);
        Certify("drained/identity", end, MembershipCertificate.NodeRole);
        await File.WriteAllTextAsync(Path.Combine(folder, "authority"), $"{authority.Peer}", limit);
        var options = await OptionsAsync(folder, limit);
        await using (var node = await WetwareNode.StartAsync(options, cancellationToken: limit))
        {
            var joining = options with { DataFolder = Path.Combine(folder, "drained"), Join = [$"{node.Addresses[0]}"] };
            await using var drained = await WetwareNode.StartAsync(joining, cancellationToken: limit);
            await Polling.UntilAsync(() => Task.FromResult(node.Groups[0].Voters.Length == 2));
            await node.Session.Members.DrainAsync(drained.Groups[0].Node, TimeSpan.FromMinutes(1), limit);
            await PresentAsync(node, "snapshot");
            using (var backup = await node.Session.OpenBackupAsync(cancellationToken: limit))
            {
                await backup.FinishAsync(limit);
            }

            await PresentAsync(node, "log");
        }

        Directory.Delete(Path.Combine(folder, "drained"), recursive: true);
        Certify("unseen", DateTimeOffset.UtcNow.AddDays(-1), "shop");

        // Afterwards, the client has only an expired certificate.
        async Task PresentAsync(WetwareNode node, string name)
        {
            var applied = node.Groups[0].Applied;
            await using (
                await WetwareClient.ConnectAsync([$"{node.Addresses[0]}"], new() { IdentityFile = Certify(name, end, "shop") }, limit)
            )
            {
                await Polling.UntilAsync(() => Task.FromResult(node.Groups[0].Applied > applied));
            }

            Certify(name, DateTimeOffset.UtcNow.AddDays(-1), "shop");
        }

        string Certify(string name, DateTimeOffset until, string role)
        {
            var file = Path.Combine(folder, name + ".pem");
            Directory.CreateDirectory(Path.GetDirectoryName(file)!);
            using var key = File.Exists(file) ? PeerKey.FromPem(File.ReadAllText(file)) : PeerKey.Create();
            File.WriteAllText(file, key.ToPem());
            if (!OperatingSystem.IsWindows())
            {
                File.SetUnixFileMode(file, UnixFileMode.UserRead | UnixFileMode.UserWrite);
            }

            File.WriteAllText(
                Path.ChangeExtension(file, ".cert"),
                Convert.ToBase64String(MembershipCertificate.Issue(authority, "ww", key.Peer, until, role))
            );
            return file;
        }
    }

    /// <summary>Starts the node, and lists what it does because of these items.</summary>
    public static async Task<List<string>> ListAsync(string folder, CancellationToken limit)
    {
        List<string> items = [];
        await using var node = await WetwareNode.StartAsync(await OptionsAsync(folder, limit), cancellationToken: limit);
        await node.WhenReadyAsync(limit);
        items.AddRange(
            (await node.Session.Members.ListAsync(limit))
                .OrderBy(static one => one.IsDrained)
                .Select(static one => Line($"member {one.Peer} {one.Role} drained {one.IsDrained}"))
        );
        foreach (var name in (string[])["snapshot", "log", "unseen"])
        {
            var options = new WetwareClientOptions { IdentityFile = Path.Combine(folder, name + ".pem") };
            var outcome = await TryAsync(async () => await WetwareClient.ConnectAsync([$"{node.Addresses[0]}"], options, limit));
            items.Add($"the login of client '{name}' with an expired certificate {outcome}");
        }

        return items;
    }

    private static async Task<string> TryAsync(Func<Task<IAsyncDisposable>> open)
    {
        try
        {
            await (await open()).DisposeAsync();
            return "succeeds";
        }
        catch (WetwareException failure)
        {
            return $"fails as {failure.Reason}";
        }
    }

    private static async Task<WetwareOptions> OptionsAsync(string folder, CancellationToken limit)
    {
        var file = Path.Combine(folder, "policy.toml");
        await File.WriteAllTextAsync(file, Policy, limit);
        return new()
        {
            DataFolder = Path.Combine(folder, "data"),
            Listen = ["/ip4/127.0.0.1/tcp/0"],
            Authority = await File.ReadAllTextAsync(Path.Combine(folder, "authority"), limit),
            Allow = [Restricted],
            PolicyFile = file,
        };
    }
}
