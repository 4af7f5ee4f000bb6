using System.Globalization;
using System.Text;
using Wetware.Capnp;
using Wetware.Compiler.Model;
using Wetware.Compiler.Syntax;

namespace Wetware.Compiler.Semantics;

/// <summary>Computes constants, defaults and the values of annotations.</summary>
internal sealed class Evaluator
{
    // The NaN of .NET has its sign bit set. A field's value is stored XORed with its default, so this NaN must have the same bits as in
    // other compilers.
    private const ulong NaN = 0x7ff8000000000000;

    private readonly FileSet _files;
    private readonly Resolver _resolver;
    private readonly Memo<Constant> _constants;
    private readonly Memo<Shape> _shapes;
    private long _bytes;

    public Evaluator(FileSet files, Resolver resolver)
    {
        (_files, _resolver) = (files, resolver);
        _shapes = new(scope => new ShapeBuilder(scope, type => resolver.TypeOf(scope, type)).Build(scope.Syntax));
        _constants = new(scope =>
        {
            var type = resolver.TypeOf(scope, scope.Syntax.Type!);
            return new Constant(type, Evaluate(scope, scope.Syntax.Value!, type));
        });
    }

    public Shape ShapeOf(Scope scope) => _shapes.Of(scope);

    public Constant ValueOf(Scope constant) => _constants.Of(constant);

    public SchemaValue DefaultOf(Scope scope, Shape field) =>
        field
            is { Syntax.Value: null }
                or { Type.IsPointer: true, Syntax: { Kind: DeclarationKind.Param, Value: { Kind: ExpressionKind.Name, Value: "null" } } }
            ? new(field.Type?.Kind ?? TypeKind.Void, 0, null)
            : Evaluate(scope, field.Syntax.Value!, field.Type!);

    public SchemaValue Evaluate(Scope scope, Expression value, SchemaType type)
    {
        if (type.IsParameter)
        {
            throw scope.Error(value, "a type parameter cannot have a value, because its type is not known");
        }

        var found = Literal(scope, value, type);
        return found.As(type)
            ?? (type.Kind == TypeKind.Struct ? Struct(scope, value, type, found).Value : throw Mismatch(scope, value, type));
    }

    private CompileException Mismatch(Scope scope, Expression value, SchemaType type) =>
        scope.Error(
            value,
            $"expected a value of type {_resolver.Describe(type)}{(type.IsInteger ? $", from {type.Range.Min} to {type.Range.Max}" : "")}"
        );

    private Constant Literal(Scope scope, Expression value, SchemaType type) =>
        (value.Kind, type.Kind) switch
        {
            (ExpressionKind.Integer, _) when ulong.TryParse(value.Value, CultureInfo.InvariantCulture, out var n) => Constant.Of(
                TypeKind.UInt64,
                n
            ),
            (ExpressionKind.Integer, _) when long.TryParse(value.Value, CultureInfo.InvariantCulture, out var n) => Constant.Of(
                TypeKind.Int64,
                (ulong)n
            ),
            (ExpressionKind.Float, _) => Constant.Of(double.Parse(value.Value, CultureInfo.InvariantCulture)),
            (ExpressionKind.Text or ExpressionKind.Data, TypeKind.Data) => Blob(TypeKind.Data, value.Value),
            (ExpressionKind.Text, _) => Blob(TypeKind.Text, value.Value),
            (ExpressionKind.Embed, TypeKind.Text or TypeKind.Data) => Blob(type.Kind, _files.Read(scope, value).Text),
            (ExpressionKind.Embed, TypeKind.Struct) => Embedded(scope, value, type),
            (ExpressionKind.List, TypeKind.List) => List(scope, value, type),
            (ExpressionKind.Tuple, TypeKind.Struct) => Struct(scope, value, type, null),
            (ExpressionKind.Name, TypeKind.Enum) => Enumerant(scope, value, type),
            (ExpressionKind.Name, _) => Word(scope, value),
            (ExpressionKind.FileName or ExpressionKind.Member or ExpressionKind.Application, _) => Named(scope, value),
            _ => throw Mismatch(scope, value, type),
        };

    private static Constant Blob(TypeKind kind, string bytes) => Constant.Of(kind, 0, Encoding.Latin1.GetBytes(bytes));

    private Constant Word(Scope scope, Expression word) =>
        word.Value switch
        {
            "void" => Constant.Of(TypeKind.Void),
            "false" => Constant.Of(TypeKind.Bool),
            "true" => Constant.Of(TypeKind.Bool, 1),
            "inf" => Constant.Of(double.PositiveInfinity),
            "nan" => Constant.Of(TypeKind.Float64, NaN),
            _ => Named(scope, word),
        };

    private Constant Named(Scope scope, Expression name)
    {
        var (target, brand) = _resolver.Find(DeclarationKind.Const, scope, name);
        return name.Kind == ExpressionKind.Name
            ? throw scope.Error(name, $"the name of a constant needs its scope: write '{target.Parent!.Syntax.Name}.{target.Syntax.Name}'")
            : ValueOf(target) with
            {
                Type = _resolver.Substitute(scope, name, brand, ValueOf(target).Type),
            };
    }

    private Constant Enumerant(Scope scope, Expression name, SchemaType type)
    {
        var syntax = _files.Scopes[type.TypeId].Syntax;
        var found = syntax.Members.Find(member => member.Name == name.Value)
            ?? throw scope.Error(
                name,
                $"'{syntax.Name}' has no value '{name.Value}'{Spelling.Advice(name.Value, syntax.Members.Select(m => m.Name))}"
            );
        return new(type, new(TypeKind.Enum, found.Number!.Value, null));
    }

    private Constant Embedded(Scope scope, Expression path, SchemaType type)
    {
        try
        {
            using var message = new MessageReader();
            message.OpenPrefix(Encoding.Latin1.GetBytes(_files.Read(scope, path).Text));
            var root = message.Root.GetStruct();
            return Encode(scope, path, type, 8 * WireMeasure.Words(root), target => target.Set(root));
        }
        catch (DecodeException fault)
        {
            throw scope.Error(path, $"'{path.Value}' is not a binary message: {fault.Message}");
        }
    }

    private Constant List(Scope scope, Expression list, SchemaType type)
    {
        var items = list.Items.Select(item => Evaluate(scope, item, type.Element!)).ToArray();
        var size = type.Element!.Kind == TypeKind.Struct ? SizeOf(type.Element) : default;
        var bytes = items.Sum(item => ValueEncoder.BytesOf(item) + (8 * size.TotalWords));
        return Encode(scope, list, type, bytes, target => ValueEncoder.WriteList(target, type.Element, size, items));
    }

    private Constant Struct(Scope scope, Expression value, SchemaType type, Constant? single)
    {
        var owner = _files.Scopes[type.TypeId];
        var fields = Assignments(scope, value, type, ShapeOf(owner), single).ToArray();
        var bytes = fields.Sum(field => ValueEncoder.BytesOf(field.Value)) + (8 * SizeOf(type).TotalWords);
        return Encode(scope, value, type, bytes, pointer =>
        {
            var target = pointer.InitStruct(SizeOf(type));
            foreach (var (field, given) in fields)
            {
                var mask = field.Type is { IsPointer: false } ? DefaultOf(owner, field).Bits : 0;
                ValueEncoder.WriteField(target, field, given with { Bits = given.Bits ^ mask });
            }
        });
    }

    // Lists the fields that a struct or group value sets. If a single value is given instead of a tuple, it sets the first field.
    private IEnumerable<(Shape Field, SchemaValue Value)> Assignments(
        Scope scope,
        Expression value,
        SchemaType type,
        Shape shape,
        Constant? single
    )
    {
        if (value.Kind == ExpressionKind.Tuple)
        {
            return value.Items.SelectMany(item => Assignment(scope, item, type, shape));
        }

        single ??= Literal(scope, value, type);
        return
            shape.Fields.Values.FirstOrDefault() is { Type: { } first } field
            && single.As(_resolver.Substitute(scope, value, type.Brand, first)) is { } fits
            ? [(field, fits)]
            : throw scope.Error(value, $"expected a value of '{shape.Syntax.Name}', as in (field = value)");
    }

    private IEnumerable<(Shape Field, SchemaValue Value)> Assignment(Scope scope, Expression item, SchemaType type, Shape shape)
    {
        var label = item.Label ?? throw scope.Error(item, "the value needs the name of its field, as in (field = value)");
        var field = shape.Fields.GetValueOrDefault(label.Value)
            ?? throw scope.Source.Error(
                label.Start,
                $"'{shape.Syntax.Name}' has no field '{label.Value}'{Spelling.Advice(label.Value, shape.Fields.Keys)}"
            );
        return field.Type is null
            ? Assignments(scope, item, type, field, null).Prepend((field, SchemaValue.Void))
            : [(field, Evaluate(scope, item, _resolver.Substitute(scope, item, type.Brand, field.Type)))];
    }

    private StructSize SizeOf(SchemaType type)
    {
        var sections = ShapeOf(_files.Scopes[type.TypeId]).Sections;
        return new((ushort)sections.DataWords, (ushort)sections.Pointers);
    }

    private Constant Encode(Scope scope, Expression value, SchemaType type, long bytes, Action<PointerBuilder> fill)
    {
        try
        {
            return (_bytes += bytes) <= CompilerLimits.ValueBytesMax
                ? Constant.Of(type, ValueEncoder.Encode(bytes, fill))
                : throw scope.Error(value, $"the values need more than {CompilerLimits.ValueBytesMax >> 20} MiB");
        }
        catch (DecodeException fault)
        {
            throw scope.Error(value, $"the value could not be read again: {fault.Message}");
        }
    }
}
