using Wetware.Compiler.Model;
using Wetware.Compiler.Syntax;

namespace Wetware.Compiler.Semantics;

/// <summary>
/// Finds what names refer to. Every result is a <see cref="SchemaType"/>: a file, a constant or an annotation has the form of a struct
/// type, with its id and type arguments (brand). <see cref="TypeOf"/> refuses these three, because they are not types.
/// </summary>
internal sealed class Resolver
{
    // The reference compiler numbers the built-in types from here, in the order of their kinds.
    private const ulong VoidId = 1014;
    private const ulong AnyPointerId = 1030;

    private static readonly Dictionary<string, SchemaType> BuiltIn = Enum.GetValues<TypeKind>()
        .Where(kind => kind <= TypeKind.List)
        .Select(kind => new SchemaType(kind))
        .Concat(
            Enum.GetValues<AnyKind>()
                .Where(any => any <= AnyKind.Capability)
                .Select(any => new SchemaType(TypeKind.AnyPointer) { Any = any })
        )
        .ToDictionary(type => type.Describe(_ => ""));

    private readonly FileSet _files;
    private readonly Memo<SchemaType> _aliases;
    private long _parts;
    private CompileException? _tooLarge;

    public Resolver(FileSet files)
    {
        _files = files;
        _aliases = new(alias => Resolve(alias.Parent!, alias.Syntax.Type!, null));
    }

    public string Describe(SchemaType type) => type.Describe(id => _files.Scopes[id].Syntax.Name);

    public SchemaType TargetOf(Scope alias) => _aliases.Of(alias);

    /// <summary>Resolves the name of a type. <c>locals</c> looks up the type parameters of the enclosing method.</summary>
    public SchemaType TypeOf(Scope scope, Expression name, Func<string, SchemaType?>? locals = null)
    {
        var type = Resolve(scope, name, locals);
        foreach (var part in type.Parts)
        {
            var fault = part switch
            {
                { TypeId: not 0 } when !_files.Scopes[part.TypeId].Syntax.IsType => $"'{name.Value}' is not a type",
                { Kind: TypeKind.List, Element: null } => "a list needs the type of its elements, as in List(Text)",
                // The reference compiler rejects a list of a type parameter only if that is the first or second type parameter of its
                // declaration. Existing schemas rely on that, so do the same.
                { Element: { Kind: TypeKind.AnyPointer, Any: not (AnyKind.List or AnyKind.Capability), ParameterIndex: < 2 } } =>
                    "a list cannot contain AnyPointer, AnyStruct or a type parameter; put the element in a struct",
                _ => null,
            };
            if (fault is not null)
            {
                throw scope.Error(name, fault);
            }
        }

        return type;
    }

    /// <summary>Resolves a name that must refer to a certain kind of declaration.</summary>
    public (Scope Target, SchemaBrand Brand) Find(
        DeclarationKind kind,
        Scope scope,
        Expression name,
        Func<string, SchemaType?>? locals = null
    )
    {
        var type = Resolve(scope, name, locals);
        return ScopeOf(type) is { } target && target.Syntax.Kind == kind
            ? (target, type.Brand)
            : throw scope.Error(name, $"'{name.Value}' is not declared as {kind.ToString().ToLowerInvariant()}");
    }

    /// <summary>Replaces the type parameters in a type by their arguments, and checks the size limits before and after.</summary>
    public SchemaType Substitute(Scope scope, Expression use, SchemaBrand brand, SchemaType type) =>
        Charge(scope, use, brand.Substitute(Charge(scope, use, type)));

    /// <summary>
    /// Counts a use of a type against the limits on the total number of type parts and on nesting depth. Call it before enumerating the
    /// type's parts, which could otherwise be too many.
    /// </summary>
    private SchemaType Charge(Scope scope, Expression use, SchemaType type)
    {
        if ((_parts += type.Size - 1) > CompilerLimits.TypePartsMax)
        {
            throw _tooLarge ??= scope.Error(use, $"the types have more than {CompilerLimits.TypePartsMax} parts when aliases are replaced");
        }

        return type.Depth <= CompilerLimits.TypeDepthMax
            ? type
            : throw scope.Error(use, $"the type has more than {CompilerLimits.TypeDepthMax} levels when aliases are replaced");
    }

    private Scope? ScopeOf(SchemaType type) => _files.Scopes.GetValueOrDefault(type.TypeId);

    private SchemaType Resolve(Scope scope, Expression name, Func<string, SchemaType?>? locals)
    {
        if (_tooLarge is not null)
        {
            throw _tooLarge;
        }

        var left = name.Left is null ? null : Resolve(scope, name.Left, locals);
        var type = name.Kind switch
        {
            ExpressionKind.Name => locals?.Invoke(name.Value) ?? Lookup(scope, name),
            ExpressionKind.FileName => Member(scope.File, SchemaBrand.None, name.Value)
                ?? throw scope.Error(name, $"'{name.Value}' is not defined{Spelling.Advice(name.Value, scope.File.Members.Keys)}"),
            ExpressionKind.Import => Reference(_files.Import(scope, name), SchemaBrand.None),
            ExpressionKind.Member => Member(ScopeOf(left!), left!.Brand, name.Value)
                ?? throw scope.Source.Error(
                    name.End - name.Value.Length,
                    $"'{name.Left!.Value}' has no member '{name.Value}'{Spelling.Advice(name.Value, ScopeOf(left)?.Members.Keys)}"
                ),
            ExpressionKind.Application => Apply(scope, name, left!, [.. name.Items.Select(item => TypeOf(scope, item, locals))]),
            _ => throw scope.Error(name, "expected a name, but found a value"),
        };
        if (name.Kind != ExpressionKind.Application && !type.IsParameter)
        {
            var builtIn = type.Kind == TypeKind.AnyPointer ? AnyPointerId + (ulong)type.Any : VoidId + (ulong)type.Kind;
            scope.File.Uses.Add(new(name.Start, name.End, type.TypeId == 0 ? builtIn : type.TypeId));
        }

        return Charge(scope, name, type);
    }

    private SchemaType Lookup(Scope from, Expression name)
    {
        IEnumerable<string> visible = BuiltIn.Keys;
        for (var scope = from; scope is not null; scope = scope.Parent)
        {
            if (
                (Member(scope, scope.Brand, name.Value) ?? SchemaType.Parameter(scope.Id, scope.Syntax.TypeParameters, name.Value)) is
                { } found
            )
            {
                return found;
            }

            visible = visible.Concat(scope.Members.Keys);
        }

        return BuiltIn.GetValueOrDefault(name.Value)
            ?? throw from.Error(name, $"'{name.Value}' is not defined{Spelling.Advice(name.Value, visible)}");
    }

    private SchemaType? Member(Scope? scope, SchemaBrand brand, string name) =>
        scope is null || !scope.Members.TryGetValue(name, out var member) ? null
        : member.IsAlias ? brand.Substitute(TargetOf(member))
        : Reference(member, brand);

    private static SchemaType Reference(Scope target, SchemaBrand brand)
    {
        var kind = target.Syntax.Kind switch
        {
            DeclarationKind.Enum => TypeKind.Enum,
            DeclarationKind.Interface => TypeKind.Interface,
            _ => TypeKind.Struct,
        };
        return new(kind) { TypeId = target.Id, Brand = brand };
    }

    private SchemaType Apply(Scope scope, Expression use, SchemaType generic, SchemaType[] arguments)
    {
        if (generic.IsParameter)
        {
            scope.Source.Warn(use.Start, $"'{use.Value}' is a type parameter, so its type arguments are ignored");
            return generic;
        }

        if (generic.Element is not null || generic.Brand.Find(generic.TypeId) is not null)
        {
            throw scope.Error(use, $"'{use.Value}' has its type arguments already");
        }

        var count = generic.Kind == TypeKind.List ? 1 : ScopeOf(generic)?.Syntax.TypeParameters.Count ?? 0;
        if (count != arguments.Length)
        {
            throw scope.Error(use, $"'{use.Value}' takes {count} type argument{(count == 1 ? "" : "s")}, not {arguments.Length}");
        }

        foreach (var (item, type) in use.Items.Zip(arguments))
        {
            if (item.Label is { } label)
            {
                throw scope.Source.Error(label.Start, "type arguments have no names");
            }

            if (generic.Kind != TypeKind.List && (!type.IsPointer || type.Any is AnyKind.Struct or AnyKind.List or AnyKind.Capability))
            {
                throw scope.Error(item, "a type argument must be a struct, an interface, a list, Text, Data or AnyPointer");
            }
        }

        return count == 0 ? generic
            : generic.Kind == TypeKind.List ? generic with { Element = arguments[0] }
            : generic with { Brand = new([new(generic.TypeId, false, arguments), .. generic.Brand.Scopes]) };
    }
}
