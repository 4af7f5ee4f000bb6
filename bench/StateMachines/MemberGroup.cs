using System.Globalization;
using Wetware.Bench.Brokers;

namespace Wetware.Bench.StateMachines;

/// <summary>The processes of one system, each a <see cref="MemberProcess"/>.</summary>
internal sealed class MemberGroup(string system, string folder, CancellationToken stop) : IDisposable
{
    public const int Size = 3;
    private readonly int[] _ports = Servers.FreePorts(Size);
    private readonly List<Child> _members = [];

    /// <summary>The index of the leader, after <see cref="CompleteAsync"/>.</summary>
    public int Leader { get; private set; }

    public async Task AddAsync()
    {
        _members.Add(new(["machine", "member", system, folder, $"{_members.Count}", .. _ports.Select(static port => $"{port}")]));
        await _members[^1].LineAsync(stop);
    }

    /// <summary>Starts the remaining members, and waits until one leads them all.</summary>
    public async Task CompleteAsync()
    {
        while (_members.Count < Size)
        {
            await AddAsync();
        }

        for (; await AskAsync(Leader, MemberProcess.Leads) is [0]; Leader = (Leader + 1) % Size)
        {
            await Task.Delay(30, stop);
        }
    }

    public async Task<double[]> AskAsync(int member, string request)
    {
        await _members[member].Input.WriteLineAsync(request);
        var answer = await _members[member].LineAsync(stop);
        return Array.ConvertAll(answer.Split(' '), static text => double.Parse(text, CultureInfo.InvariantCulture));
    }

    public void Dispose() => _members.ForEach(static member => member.Dispose());
}
