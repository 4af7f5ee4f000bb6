using System.Runtime.CompilerServices;

namespace Wetware.Compiler.Semantics;

/// <summary>Computes something once for each declaration, when it is first needed, and finds circular definitions.</summary>
internal sealed class Memo<T>(Func<Scope, T> compute)
    where T : class
{
    // An entry whose Value and Fault are both null is still being computed. Reaching it again means that the definition is circular.
    private readonly Dictionary<Scope, (T? Value, CompileException? Fault)> _known = [];

    public T Of(Scope scope)
    {
        if (_known.TryAdd(scope, default))
        {
            try
            {
                RuntimeHelpers.EnsureSufficientExecutionStack();
                _known[scope] = (compute(scope), null);
            }
            catch (InsufficientExecutionStackException)
            {
                _known[scope] = (null, scope.Error(scope.Syntax, "the chain of definitions is too long"));
            }
            catch (CompileException error)
            {
                _known[scope] = (null, error);
            }
        }

        var (value, fault) = _known[scope];
        return value ?? throw fault ?? scope.Error(scope.Syntax, $"'{scope.Syntax.Name}' is defined by itself");
    }
}
