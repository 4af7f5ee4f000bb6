using System.Globalization;
using Microsoft.Extensions.Time.Testing;
using Wetware.Formats;
using Wetware.Host.Backup;

namespace Wetware.Host.Tests.Formats;

/// <summary>What a release has stored opens, whole, in every later one. <c>tests/Formats/record</c> adds the fixture of a format.</summary>
[Long]
public sealed class FixtureTests : IDisposable
{
    private readonly CancellationTokenSource _limit = CancellationTokenSource.CreateLinkedTokenSource(
        TestContext.Current.CancellationToken
    );

    public FixtureTests() => _limit.CancelAfter(TimeSpan.FromMinutes(3));

    /// <summary>Format 2 is migrated, and has its own tests.</summary>
    public static TheoryData<int> Formats => [.. Fixture.Formats.Where(static format => format > 2)];

    public static TheoryData<int> FormatsWithAccess => [.. Fixture.Formats.Where(static format => format >= AccessItems.FormatMin)];

    public static TheoryData<int> FormatsWithJson => [.. Fixture.Formats.Where(static format => format >= JsonItems.FormatMin)];

    public void Dispose() => _limit.Dispose();

    [Theory]
    [MemberData(nameof(Formats))]
    public void The_log_replays_to_the_digests_and_replies_of_its_release(int format)
    {
        using var fixture = new Fixture(format, "folder");

        Assert.Equal(fixture.Expected("digests"), StoredItems.DigestsOf(fixture.Folder));
    }

    [Theory]
    [MemberData(nameof(Formats))]
    public async Task A_data_folder_has_every_item_and_a_node_serves_it(int format)
    {
        using var fixture = new Fixture(format, "folder");

        Assert.Empty(Verifier.Verify(fixture.Folder).Problems);
        Assert.Equal(fixture.Expected("folder-stored"), StoredItems.OfFolder(fixture.Folder));
        Assert.Equal(fixture.Expected("folder-served"), await ServeAsync(fixture.Folder, format, hasBlobs: true));
        Assert.Equal(Math.Max(format, Protocol.ClusterLevel.Min + 2), ItemText.FormatOf(fixture.Folder));
    }

    [Theory]
    [MemberData(nameof(Formats))]
    public async Task A_backup_has_every_item_and_a_restored_node_serves_it(int format)
    {
        using var fixture = new Fixture(format, "backup");
        var (backup, restored) = (Path.Combine(fixture.Folder, "backup"), Path.Combine(fixture.Folder, "restored"));

        Assert.Equal(fixture.Expected("backup-stored"), StoredItems.OfBackup(backup));
        Restorer.Restore(backup, ServedItems.Options(restored));

        // Backups of format 3 have no blobs.
        var served = await ServeAsync(restored, format, hasBlobs: format > 3);
        Assert.Equal(fixture.Expected("backup-served").Select(item => format is >= 7 and <= 12 ? WithOwnExpiry(item) : item), served);

        // The backup is from a grace period, in which these releases showed the postponed expiry. The folder is from after it, and has the
        // key's own. A read takes off the postponement, rounded up to whole seconds.
        string WithOwnExpiry(string item)
        {
            if (item.Split(' ') is not ["key", var group, "snapshot/expiring", "expires", var shown, var value])
            {
                return item;
            }

            var start = $"key {group} snapshot/expiring expires ";
            var later = fixture.Expected("folder-served").Single(line => line.StartsWith(start, StringComparison.Ordinal));
            var postponed = long.Parse(shown, CultureInfo.InvariantCulture);
            var seconds = (postponed - long.Parse(later.Split(' ')[4], CultureInfo.InvariantCulture) + 999) / 1000;
            return $"{start}{postponed - (1000 * seconds)} {value}";
        }
    }

    [Theory]
    [MemberData(nameof(FormatsWithAccess))]
    public async Task A_closed_cluster_remembers_its_certificates_and_drained_members(int format)
    {
        using var fixture = new Fixture(format, "access");

        var items = await AccessItems.ListAsync(fixture.Folder, _limit.Token);
        Assert.Contains("the login of client 'log' with an expired certificate succeeds", items);

        // Up to format 12, a listed peer without a section had all rights, so a node refused a policy that had lost one.
        const string Refusal = "a start with a policy that is cut off fails as Invalid";
        Assert.Equal(fixture.Expected("access-served").Where(static item => item != Refusal), items);
    }

    [Theory]
    [MemberData(nameof(FormatsWithJson))]
    public async Task A_JSON_machine_has_its_whole_state_in_a_build_with_other_types(int format)
    {
        using var fixture = new Fixture(format, "json");

        var items = await JsonItems.ListAsync(fixture.Folder, _limit.Token);
        Assert.Equal("\"Cy 42 Paid, Bob 42 Paid, Ann 42 Paid; sum 120; shared True\"", items[0]);
        Assert.Equal(fixture.Expected("json-served"), items);
    }

    /// <summary>
    /// With a clock before the recording, the cluster continues at the time of its last command. So no stored lease has expired, whatever
    /// the date is.
    /// </summary>
    private Task<List<string>> ServeAsync(string folder, int format, bool hasBlobs) =>
        ServedItems.ListAsync(
            ServedItems.Options(folder) with
            {
                Clock = new FakeTimeProvider(),
                KeepsDates = false,
                // Format 3 has no machines, and a registration would start a new one.
                Machines = format > 3 ? [MachineItems.Registration(setsDateTimers: format > 6)] : [],
            },
            hasBlobs,
            _limit.Token
        );
}
