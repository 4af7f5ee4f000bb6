using Orleans.Storage;

namespace Wetware.Orleans.Tests;

/// <summary>Draws calls of the three providers from a seed, and describes their results without the providers' own ETags.</summary>
internal sealed class RandomCalls(Providers silo, int seed, CancellationToken stop)
{
    private readonly Random _random = new(seed);
    private readonly string[] _names = ["a", "A", "ab", "a b%2F", "日本\"語", new('x', 2_000), new('x', 2_001)];
    private readonly Dictionary<(int Holder, GrainId Grain, string Name), GrainState<List<int>>> _states = [];
    private readonly Dictionary<(GrainId Grain, string Name), string> _reminders = [];
    private MembershipTableData? _table;
    private int _day;

    public Task<string> NextAsync()
    {
        _day++;
        return _random.Next(3) switch
        {
            0 => StorageAsync(),
            1 => RemindersAsync(),
            _ => MembersAsync(),
        };
    }

    private static string Show(IEnumerable<ReminderEntry?> rows) =>
        string.Join(
            ';',
            rows.Select(static row => $"{row?.GrainId} {row?.ReminderName} {row?.StartAt:O} {row?.Period}").Order(StringComparer.Ordinal)
        );

    private static string Show(MembershipTableData table) =>
        string.Join(
            ';',
            table.Members.Select(static row => row.Item1.ToFullString()).Order(StringComparer.Ordinal).Prepend($"{table.Version.Version}")
        );

    private GrainId Grain() => GrainId.Create("type", _names[_random.Next(_names.Length)]);

    /// <summary>Each state has two holders, which make each other's ETag stale.</summary>
    private async Task<string> StorageAsync()
    {
        var key = (Holder: _random.Next(2), Grain: Grain(), Name: _names[_random.Next(2)]);
        _states.TryAdd(key, new([]));
        var state = _states[key];
        state.State = [_day];
        try
        {
            await (
                _random.Next(5) switch
                {
                    0 => silo.Storage.ClearStateAsync(key.Name, key.Grain, state, stop),
                    1 or 2 => silo.Storage.ReadStateAsync(key.Name, key.Grain, state, stop),
                    _ => silo.Storage.WriteStateAsync(key.Name, key.Grain, state, stop),
                }
            );
            return $"state {state.RecordExists} {state.ETag is null} {string.Join(',', state.State)}";
        }
        catch (InconsistentStateException)
        {
            return "conflict";
        }
    }

    private async Task<string> RemindersAsync()
    {
        var key = (Grain: Grain(), Name: _names[_random.Next(_names.Length)]);
        switch (_random.Next(5))
        {
            case 0:
                var entry = new ReminderEntry
                {
                    GrainId = key.Grain,
                    ReminderName = key.Name,
                    StartAt = Providers.Day(_day),
                    Period = TimeSpan.FromHours(_day),
                };
                var etag = await silo.Reminders.UpsertRow(entry, stop);
                return $"upsert {etag == (await silo.Reminders.ReadRow(key.Grain, key.Name, stop))?.ETag}";
            case 1:
                var row = await silo.Reminders.ReadRow(key.Grain, key.Name, stop);
                _reminders[key] = row?.ETag ?? "none";
                return Show([row]);
            case 2:
                return $"remove {await silo.Reminders.RemoveRow(key.Grain, key.Name, _reminders.GetValueOrDefault(key, "none"), stop)}";
            case 3:
                return Show((await silo.Reminders.ReadRows(key.Grain, stop)).Reminders);
            default:
                return Show((await silo.Reminders.ReadRows(Bound(), Bound(), stop)).Reminders);
        }

        uint Bound() => Grain().GetUniformHashCode() + (uint)_random.Next(-1, 2);
    }

    /// <summary>Writes use the table as it was last read, so some are stale.</summary>
    private async Task<string> MembersAsync()
    {
        var members = silo.Members;
        _table = _table is null || _random.Next(2) == 0 ? await members.ReadAllAsync(stop) : _table;
        var entry = Providers.Silo(_random.Next(5), (SiloStatus)_random.Next((int)SiloStatus.Joining, (int)SiloStatus.Dead + 1));
        entry.IAmAliveTime = Providers.Day(_day);
        entry.AddSuspector(Providers.Silo(9).SiloAddress, Providers.Day(_day + _random.Next(-9, 9)));
        switch (_random.Next(5))
        {
            case 0:
                return $"insert {await members.InsertRowAsync(entry, _table.Version.Next(), stop)}";
            case 1 when _table.TryGet(entry.SiloAddress) is { } row:
                return $"update {await members.UpdateRowAsync(entry, row.Item2, _table.Version.Next(), stop)}";
            case 2 when (await members.ReadAllAsync(stop)).TryGet(entry.SiloAddress) is not null:
                await members.UpdateIAmAliveAsync(entry, stop);
                break;
            case 3:
                await members.CleanupDefunctSiloEntriesAsync(new DateTimeOffset(Providers.Day(_day - _random.Next(30))), stop);
                break;
        }

        return Show(await members.ReadAllAsync(stop));
    }
}
