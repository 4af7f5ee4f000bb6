using Wetware.Compiler.Syntax;

namespace Wetware.Compiler.Semantics;

/// <summary>The files of one compilation. An import is read when a name first needs it.</summary>
/// <param name="find">
/// Finds the file that an import in another file names. Returns the same object for the same file, or null if there is none.
/// </param>
/// <param name="requiresIds">Whether a file without an id is an error.</param>
/// <param name="errors">Gets the errors that do not prevent further checks.</param>
internal sealed class FileSet(Func<SourceText, string, SourceText?> find, bool requiresIds, ErrorList errors)
{
    private readonly Dictionary<SourceText, Lazy<Scope>> _files = [];
    private readonly Dictionary<ulong, Scope> _scopes = [];

    public IReadOnlyDictionary<ulong, Scope> Scopes => _scopes;

    public Scope Load(SourceText source)
    {
        _files.TryAdd(source, new(() => Parse(source)));
        return _files[source].Value;
    }

    public Scope Import(Scope from, Expression path) => Load(Read(from, path));

    public SourceText Read(Scope from, Expression path)
    {
        try
        {
            var place = path.Value.StartsWith('/') ? "in the import folders; add one with -I or ImportPath" : "relative to this file";
            return find(from.Source, path.Value) ?? throw from.Error(path, $"there is no '{path.Value}' {place}");
        }
        catch (Exception fault) when (fault is IOException or UnauthorizedAccessException)
        {
            throw from.Error(path, fault.Message);
        }
    }

    private Scope Parse(SourceText source)
    {
        var syntax = Parser.Parse(source);
        var file = new Scope(source, syntax, null, syntax.Number ?? Ids.Random());
        if (syntax.Number is null && requiresIds)
        {
            errors.Add(source.Error(0, $"the file has no id; add this line: @0x{file.Id:x};"));
        }

        // Many projects have their own copy of a standard schema, while other standard schemas import the built-in copy. Both have the same
        // id, so use the one that was loaded first.
        if (_scopes.GetValueOrDefault(file.Id) is { Parent: null } copy && (copy.Source.IsStandard || source.IsStandard))
        {
            return copy;
        }

        Register(file);
        return file;
    }

    private void Register(Scope scope)
    {
        if (!_scopes.TryAdd(scope.Id, scope))
        {
            throw scope.Source.Error(
                scope.Syntax.NumberStart,
                $"@0x{scope.Id:x} is already the id of {_scopes[scope.Id].DisplayName}; 'ww capnp id' prints a new id"
            );
        }

        foreach (var member in scope.Members.Values.Where(member => !member.IsAlias))
        {
            Register(member);
        }
    }
}
