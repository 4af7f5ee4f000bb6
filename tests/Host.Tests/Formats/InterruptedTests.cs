using System.Text;
using Wetware.Client;
using Wetware.Core;
using Wetware.Formats;
using Wetware.Host.Services.Queues.Splits;
using Wetware.Protocol;
using Wetware.Protocol.Health;
using Wetware.Protocol.Machines;

namespace Wetware.Host.Tests.Formats;

/// <summary>
/// Clusters of releases before 0.9.0 that were stopped in the middle of their work open whole, at the lowest level that a node serves.
/// <c>tests/Formats/record</c> has made them.
/// </summary>
[Long]
public sealed class InterruptedTests
{
    private static readonly MachineRegistration s_words = InterruptedItems.Registration(static word => word);
    private static readonly GroupId s_machineGroup = new(2);

    private static CancellationToken Limit => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(3)]
    [InlineData(4)]
    [InlineData(11)]
    public async Task Three_nodes_whose_logs_end_differently_keep_every_acknowledged_write(int format)
    {
        using var fixture = new Fixture(format, "tails");
        var folders = Directory.GetDirectories(fixture.Folder);
        Assert.Distinct(
            folders.Select(static folder =>
                StoredItems.DigestsOf(folder).Last(static line => line.StartsWith("group 1 ", StringComparison.Ordinal))
            )
        );

        MachineRegistration[] machines = format > 3 ? [s_words] : [];
        await using var first = await StartAsync(fixture, machines);
        await using var second = await StartAsync(fixture, machines, member: 1, first);
        await using var third = await StartAsync(fixture, machines, member: 2, first);
        WetwareNode[] nodes = [first, second, third];
        foreach (var node in nodes)
        {
            await RequireWholeAsync(node, fixture.Expected("tails-served"), hasMachine: format > 3);
        }

        await Eventually.TrueAsync(() => nodes.Select(static node => node.Groups[0].Digest).Distinct().Count() == 1);
        Assert.All(folders, static folder => Assert.Equal(ClusterLevel.Min + 2, ItemText.FormatOf(folder)));
    }

    /// <summary>That is what a node finds if it is upgraded alone, because the nodes of its old release are refused.</summary>
    [Fact]
    public async Task A_node_without_a_majority_keeps_its_level_and_the_format_of_its_folder()
    {
        using var fixture = new Fixture(11, "tails");
        var options = InterruptedItems.Options(fixture.Folder, member: 0, first: null);
        await using (var node = await WetwareNode.StartAsync(options, cancellationToken: Limit))
        {
            await Eventually.TrueAsync(() => node.Conditions.Any(static one => one.Kind == ConditionKind.NoLeader));
            await Eventually.TrueAsync(() => node.Groups[0].Level == ClusterLevel.Ninth);
        }

        Assert.Equal(11, ItemText.FormatOf(options.DataFolder));
    }

    [Theory]
    [InlineData(3, "copying")]
    [InlineData(3, "closed")]
    [InlineData(4, "copying")]
    [InlineData(4, "closed")]
    [InlineData(11, "copying")]
    [InlineData(11, "closed")]
    public async Task A_split_in_progress_ends_with_every_message(int format, string stage)
    {
        using var fixture = new Fixture(format, $"split-{stage}");
        var key = Encoding.UTF8.GetString([.. SplitPlan.Key.Span, .. "/"u8]) + stage;
        Assert.Contains(StoredItems.OfFolder(Path.Combine(fixture.Folder, "0")), line => line.Contains(key, StringComparison.Ordinal));

        await using var node = await StartAsync(fixture, []);
        await RequireWholeAsync(node, fixture.Expected($"split-{stage}-served"), hasMachine: false);
    }

    [Theory]
    [InlineData(4)]
    [InlineData(11)]
    public async Task A_machine_applies_the_entries_that_its_release_has_only_stored(int format)
    {
        using var fixture = new Fixture(format, "unapplied");
        var expected = fixture.Expected("unapplied-served");
        Assert.Equal("machine carried logged unapplied", expected[0]);

        // A node without the machine's code raises its group too, and carries the entries on.
        await using (var dormant = await StartAsync(fixture, []))
        {
            await dormant.Session.Keys.In(s_machineGroup).PutAsync("beside", new byte[1], cancellationToken: Limit);
            using var backup = await dormant.Session.OpenBackupAsync(cancellationToken: Limit);
            await backup.FinishAsync(Limit);
        }

        await using var node = await StartAsync(fixture, [s_words]);
        await RequireWholeAsync(node, expected, hasMachine: true);
    }

    [Theory]
    [InlineData(4, ConditionKind.MachineStopped)]
    [InlineData(4, ConditionKind.MachineUnreadableEntries)]
    [InlineData(11, ConditionKind.MachineStopped)]
    [InlineData(11, ConditionKind.MachineDiverged)]
    public async Task A_group_keeps_its_old_level_until_a_build_has_passed_the_replay(int format, ConditionKind fault)
    {
        using var fixture = new Fixture(format, "unapplied");
        await using (var faulty = await StartAsync(fixture, [BuildWith(fault)]))
        {
            await RequireRefusalAsync(faulty, fault, level: format - 2);
        }

        await using var node = await StartAsync(fixture, [s_words]);
        await RequireWholeAsync(node, fixture.Expected("unapplied-served"), hasMachine: true);
    }

    [Theory]
    [InlineData(4, ConditionKind.MachineUnreadableEntries)]
    [InlineData(11, ConditionKind.MachineDiverged)]
    public async Task An_operator_can_accept_a_replay_with_other_results(int format, ConditionKind fault)
    {
        using var fixture = new Fixture(format, "unapplied");
        await using var node = await StartAsync(fixture, [BuildWith(fault)]);
        await RequireRefusalAsync(node, fault, level: format - 2);

        await node.Session.Machines.AcceptAsync(InterruptedItems.Machine, Limit);

        await node.WhenReadyAsync(Limit);
        await node.Session.Keys.In(s_machineGroup).PutAsync("beside", new byte[1], cancellationToken: Limit);
        Assert.All(node.Groups, static group => Assert.Equal(ClusterLevel.Min, group.Level));
    }

    private static MachineRegistration BuildWith(ConditionKind fault) =>
        fault switch
        {
            ConditionKind.MachineStopped => InterruptedItems.Registration(static word => throw new InvalidOperationException(word)),
            ConditionKind.MachineDiverged => InterruptedItems.Registration(static word => word + "!"),
            _ => new(InterruptedItems.Machine, static () => new Sum()),
        };

    private static Task<WetwareNode> StartAsync(
        Fixture fixture,
        MachineRegistration[] machines,
        int member = 0,
        WetwareNode? first = null
    ) =>
        WetwareNode.StartAsync(
            InterruptedItems.Options(fixture.Folder, member, first) with
            {
                Machines = machines,
            },
            cancellationToken: Limit
        );

    private static async Task RequireWholeAsync(WetwareNode node, string[] expected, bool hasMachine)
    {
        await node.WhenReadyAsync(Limit).WaitAsync(TimeSpan.FromMinutes(1), Limit);
        Assert.Equal(ClusterLevel.Min, node.Groups[0].Level);
        Assert.Equal(expected, await InterruptedItems.ListAsync(node.Session, hasMachine, Limit));
        Assert.Equal(ClusterLevel.Min, (await node.Session.Upgrade.StatusAsync(Limit)).Level);
        Assert.All(node.Groups, static group => Assert.Equal(ClusterLevel.Min, group.Level));
    }

    private static async Task RequireRefusalAsync(WetwareNode node, ConditionKind fault, int level)
    {
        await Eventually.TrueAsync(() => node.Conditions.Any(one => one.Kind == fault));
        await node.Session.Keys.PutAsync(InterruptedItems.Undecided, new byte[1], cancellationToken: Limit);
        var impatient = WetwareClientOptions.Default with { OutageMax = TimeSpan.FromSeconds(3) };
        await using var client = await WetwareClient.ConnectAsync([$"{node.Addresses[0]}"], impatient, Limit);
        var refusal = await Assert.ThrowsAnyAsync<WetwareException>(async () =>
            await client.Session.Keys.In(s_machineGroup).PutAsync("beside", new byte[1], cancellationToken: Limit)
        );
        Assert.Contains($"group 2 stays at level {level} until its machine has passed", refusal.Message, StringComparison.Ordinal);
        Assert.Equal([ClusterLevel.Min, level], node.Groups.Select(static group => group.Level));
    }

    private sealed class Total
    {
        public int Value { get; set; }
    }

    /// <summary>A build whose commands are numbers, so that it cannot read the stored words.</summary>
    private sealed class Sum : JsonMachine<Total, int, int, int>
    {
        protected override int Apply(int command) => State.Value += command;

        public override int Query(int query) => State.Value;
    }
}
