using Wetware.Client;

namespace Wetware.Cli.Connections;

/// <summary>Keeps a command that connects several times from taking a crawl's number or an offset to another incarnation.</summary>
/// <param name="advice">What the user can do instead.</param>
internal sealed class IncarnationGuard(string advice)
{
    private readonly Incarnation _first = new();

    /// <exception cref="CommandException">The client has reached another incarnation than an earlier one.</exception>
    public void Check(WetwareClient client)
    {
        if (_first.Learn(client.Incarnation) != _first)
        {
            throw new CommandException(new IncarnationException(_first.Id, client.Incarnation, advice).Message);
        }
    }
}
