using System.Reflection;

namespace Wetware.Linearizability.Weaving;

/// <summary>Lets a test pick its variant with a captured counter, although its captured variables are reset before each run.</summary>
/// <remarks>
/// A scenario begins with <c>var size = sizes[next++ % 10]</c>. It changes <c>next</c> only before it starts a second thread, so that is a
/// counter. Every other run starts with the value that the previous such run has left, and the rest with the first value. If a value makes
/// all schedules fail, as for <c>Assert.Equal(0, runs++)</c>, the test has not meant it, and the counter starts again.
/// </remarks>
/// <param name="variables">The captured variables that hold whole numbers, enums or booleans.</param>
internal sealed class CapturedCounters((object Scope, FieldInfo Field)[] variables)
{
    /// <summary>After this many variants, the counters start again.</summary>
    private const int VariantsMax = 10_000;

    /// <summary>The values of the variables at the start of each variant.</summary>
    private readonly List<object?[]> _starts = [Array.ConvertAll(variables, static one => one.Field.GetValue(one.Scope))];
    private readonly bool[] _isState = new bool[variables.Length];
    private object?[]? _atFork;
    private int _limit = VariantsMax;
    private int _current;
    private int _latest;

    /// <summary>The counters of the current variant, such as "next = 7"; null in the first variant.</summary>
    public string? Variant =>
        _current == 0
            ? null
            : string.Join(", ", Counters.Select(at => $"{Site.Plain(variables[at].Field.Name)} = {ValueText.Of(_starts[_current][at])}"));

    private IEnumerable<int> Counters =>
        Enumerable.Range(0, variables.Length).Where(at => !_isState[at] && !Equals(_starts[0][at], _starts[_current][at]));

    public static bool CanCount(Type type) => type.IsEnum || (type.IsPrimitive && type != typeof(double) && type != typeof(float));

    /// <summary>Call it after the variables are reset.</summary>
    public void BeginRun()
    {
        _atFork = null;
        foreach (var at in _current == 0 ? [] : Counters)
        {
            variables[at].Field.SetValue(variables[at].Scope, _starts[_current][at]);
        }
    }

    public void OnFork() => _atFork ??= Read();

    /// <summary>Learns from the run that has just passed, and chooses the variant of the next.</summary>
    public void Advance()
    {
        if (variables.Length == 0)
        {
            return;
        }

        var values = Read();
        for (var at = 0; at < values.Length; at++)
        {
            _isState[at] |= _atFork is not null && !Equals(values[at], _atFork[at]);
        }

        if (
            _current == _starts.Count - 1
            && _starts.Count < _limit
            && values.Where((value, at) => !_isState[at] && !Equals(value, _starts[_current][at])).Any()
        )
        {
            _starts.Add(values);
        }

        if (_current > 0)
        {
            _current = 0;
            return;
        }

        _latest = (_latest + 1) % Math.Min(_starts.Count, _limit);
        _current = _latest;
    }

    /// <summary>Gives up the current variant and all later ones.</summary>
    public void Reject()
    {
        _limit = _current;
        _current = 0;
    }

    private object?[] Read() => Array.ConvertAll(variables, static one => one.Field.GetValue(one.Scope));
}
