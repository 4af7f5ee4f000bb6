using Wetware.Client;
using Wetware.Core;
using ConsensusLimits = Wetware.Host.Consensus.Limits;

namespace Wetware.Host.Tests.Consensus;

/// <summary>Each copy of the state that a client reads takes a file descriptor of the node.</summary>
[Long]
public sealed class BackupLimitTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("ww-test-").FullName;

    private static CancellationToken Limit => TestContext.Current.CancellationToken;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public async Task Clients_can_read_a_limited_number_of_copies_at_once()
    {
        await using var node = await WetwareNode.StartAsync(WetwareOptions.Default with { DataFolder = _folder }, cancellationToken: Limit);
        await node.WhenReadyAsync(Limit);
        var backups = new List<RemoteBackup>();
        while (backups.Count < ConsensusLimits.BackupsMax)
        {
            backups.Add(await node.Session.OpenBackupAsync(cancellationToken: Limit));
        }

        var refused = await Assert.ThrowsAnyAsync<WetwareException>(() => node.Session.OpenBackupAsync(cancellationToken: Limit));
        Assert.Contains($"already read {ConsensusLimits.BackupsMax} copies", refused.Message, StringComparison.Ordinal);
        Assert.NotEmpty(await backups[0].ReadAsync(0, 100, Limit));
        backups.ForEach(static backup => backup.Dispose());
        for (var i = 0; i < 3 * ConsensusLimits.BackupsMax; i++)
        {
            using var next = await node.Session.OpenBackupAsync(backups[^1].Id, Limit);
            Assert.Equal(backups[^1].Bytes, next.Bytes);
        }
    }
}
