namespace Wetware.Host.Tests.Hosting;

/// <summary>Waits for states of a node by its signals.</summary>
internal static class NodeWaits
{
    public static async Task UntilVotersAsync(this WetwareNode node, int count)
    {
        for (var changed = node.GroupsChanged; node.Groups[0].Voters.Length < count; changed = node.GroupsChanged)
        {
            await changed.WaitAsync(TestContext.Current.CancellationToken);
        }
    }
}
