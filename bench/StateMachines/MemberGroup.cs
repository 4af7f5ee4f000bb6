using System.Text.Json;
using Wetware.Bench.Brokers;
using Wetware.Bench.Measurements;
using Wetware.Measuring.Loops;

namespace Wetware.Bench.StateMachines;

/// <summary>The processes of one system, each a <see cref="MemberProcess"/>.</summary>
internal sealed class MemberGroup(string system, string folder, CancellationToken stop) : IDisposable
{
    public const int Size = 3;
    private readonly int[] _ports = Servers.FreePorts(Size);
    private readonly Servers _members = new();

    /// <summary>The index of the leader, after <see cref="CompleteAsync"/>.</summary>
    public int Leader { get; private set; }

    public async Task AddAsync()
    {
        _members.Add(new(["machine", "member", system, folder, $"{_members.All.Count}", .. _ports.Select(static port => $"{port}")]));
        await _members.All[^1].LineAsync(stop);
    }

    /// <summary>Starts the remaining members, and waits until one leads them all.</summary>
    public async Task CompleteAsync()
    {
        while (_members.All.Count < Size)
        {
            await AddAsync();
        }

        for (; await AskAsync<int>(Leader, MemberProcess.Leads) == 0; Leader = (Leader + 1) % Size)
        {
            await Task.Delay(30, stop);
        }
    }

    public async Task<T> AskAsync<T>(int member, string request)
    {
        await _members.All[member].Input.WriteLineAsync(request);
        return JsonSerializer.Deserialize<T>(await _members.All[member].LineAsync(stop))!;
    }

    /// <summary>Creates the load in which this many concurrent callers execute commands in the leader's process.</summary>
    public Comparison.Cell Load(int callers) => new($"{callers:N0} in flight", system, async time =>
        {
            var round = await _members.MeasureAsync(() =>
                AskAsync<Round>(Leader, $"{MemberProcess.Load} {callers} {time.TotalMilliseconds:0}")
            );
            return round with { ClientTime = null };
        });

    public void Dispose() => _members.Dispose();
}
