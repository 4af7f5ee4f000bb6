namespace Wetware.Host.Tests.Hosting;

/// <summary>
/// Replaces the helper of that name in the tests of releases. Theirs looks again only when a Raft group changes, and one test uses it to
/// wait for <c>/ready</c>, which also depends on the start of consumers.
/// </summary>
internal static class NodeWaits
{
    public static Task UntilVotersAsync(this WetwareNode node, int count) =>
        node.UntilGroupsAsync(() => Task.FromResult(node.Groups[0].Voters.Length >= count));

    public static Task UntilGroupsAsync(this WetwareNode node, Func<Task<bool>> holds) => Wetware.Testing.Eventually.TrueAsync(holds);
}
