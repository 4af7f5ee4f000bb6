namespace Wetware.Host.Tests.Hosting;

/// <summary>Waits for states of a node by its signals.</summary>
internal static class NodeWaits
{
    public static Task UntilVotersAsync(this WetwareNode node, int count) =>
        node.UntilGroupsAsync(() => Task.FromResult(node.Groups[0].Voters.Length >= count));

    /// <summary>Waits for something that depends only on the node's groups.</summary>
    public static async Task UntilGroupsAsync(this WetwareNode node, Func<Task<bool>> holds)
    {
        for (var changed = node.GroupsChanged; !await holds(); changed = node.GroupsChanged)
        {
            await changed.WaitAsync(TimeSpan.FromMinutes(2), TestContext.Current.CancellationToken);
        }
    }
}
