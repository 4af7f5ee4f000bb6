using Wetware.Client;

namespace Wetware.Cli.Connections;

/// <summary>
/// Stops a command that reconnects from using a crawl's number or an offset in another incarnation of the cluster. An incarnation is one
/// history of the cluster; a restore or a recovery starts a new one.
/// </summary>
/// <param name="advice">What the user can do instead.</param>
internal sealed class IncarnationGuard(string advice)
{
    private readonly Incarnation _first = new();

    /// <exception cref="CommandException">
    /// The client is connected to a different incarnation than the first client that was checked.
    /// </exception>
    public void Check(WetwareClient client)
    {
        if (_first.Learn(client.Incarnation) != _first)
        {
            throw new CommandException(new IncarnationException(_first.Id, client.Incarnation, advice).Message);
        }
    }
}
