using System.Diagnostics;
using System.Reflection;

namespace Wetware.Linearizability.Weaving;

/// <summary>
/// Decides in which runs the packages that generate code start anew. Their static fields cache that code, and to generate it again takes
/// as long as many runs. So they start anew in each run until that has used up a budget, and then in a share of the runs. The cost is
/// counted in steps, so that a seed makes the same decisions on each computer.
/// </summary>
internal sealed class CodeGenerators(Predicate<Assembly> isPackage)
{
    /// <summary>What a generated method, type or regular expression costs, in steps of the scheduler.</summary>
    private const int GenerationSteps = 20_000;

    /// <summary>The runs in which the packages start anew, whatever that costs.</summary>
    private const int FreshRunsMin = 40;

    /// <summary>The steps that such runs may take before any run keeps the fields.</summary>
    private const int FreshStepsFree = 10_000_000;

    /// <summary>From then on, the runs that keep the fields take this many times as many steps as the others.</summary>
    private const int KeptStepsFactor = 8;

    /// <summary>The packages that have generated code, and those that they use, whose fields must stay consistent with theirs.</summary>
    private readonly HashSet<string> _names = [];
    private readonly HashSet<Assembly> _callers = [];
    private long _generated;
    private long _counted;
    private long _freshRuns;
    private long _freshSteps;
    private long _keptSteps;
    private bool _isKept;

    /// <summary>The calling thread generates code. Each package on its stack may cache the result.</summary>
    public void Note()
    {
        _generated++;
        var callers = new StackTrace().GetFrames().Select(static frame => frame.GetMethod()?.Module.Assembly).OfType<Assembly>();
        foreach (var caller in callers.Where(one => _callers.Add(one) && isPackage(one)))
        {
            _names.UnionWith(caller.GetReferencedAssemblies().Append(caller.GetName()).Select(static one => one.Name!));
        }
    }

    /// <param name="steps">The steps of all earlier runs.</param>
    public void BeginRun(long steps)
    {
        var total = steps + (_generated * GenerationSteps);
        if (_isKept)
        {
            _keptSteps += total - _counted;
        }
        else if (_names.Count > 0)
        {
            _freshRuns++;
            _freshSteps += total - _counted;
        }

        _counted = total;
        _isKept = _freshRuns >= FreshRunsMin && _freshSteps > FreshStepsFree + (_keptSteps / KeptStepsFactor);
    }

    /// <summary>Whether the static fields of an assembly keep their values in this run.</summary>
    public bool Keeps(Assembly assembly) => _isKept && isPackage(assembly) && _names.Contains(assembly.FullName!.Split(',')[0]);
}
