using System.Globalization;

namespace Wetware.Compiler.Syntax;

/// <summary>Parses the declarations of a file. The language reserves no words: <c>struct @0 :Text</c> is a field.</summary>
internal sealed class Parser
{
    private static readonly string[] Targets =
    [
        .. Enum.GetNames<DeclarationKind>().Take((int)DeclarationKind.Using).Select(name => name.ToLowerInvariant()),
    ];

    private readonly SourceText _source;
    private readonly TokenCursor _tokens;
    private readonly ExpressionParser _expressions;
    private readonly ErrorList _errors = new();

    private Parser(SourceText source)
    {
        _source = source;
        _tokens = new TokenCursor(source);
        _expressions = new ExpressionParser(_tokens);
    }

    /// <exception cref="CompileException">The syntax is wrong. At most one error is reported for each statement.</exception>
    public static Declaration Parse(SourceText source)
    {
        var parser = new Parser(source);
        var file = new Declaration(DeclarationKind.File, 0);
        parser.Statements(file, 0);
        parser._errors.Try(() => parser._tokens.Expect(TokenKind.End, "a declaration"));
        parser._errors.ThrowIfAny();
        return file;
    }

    private void Statements(Declaration parent, int depth)
    {
        while (_tokens.Peek().Kind != TokenKind.End && !_tokens.Peek().Is("}"))
        {
            if (!_errors.Try(() => Statement(parent, depth)))
            {
                _tokens.SkipStatement();
            }
        }
    }

    private void Statement(Declaration parent, int depth)
    {
        _tokens.CheckDepth(depth);
        if (parent.Kind == DeclarationKind.File && TakeFileStatement(parent))
        {
            return;
        }

        var declaration = Head(parent.Kind);
        if (declaration.Kind != DeclarationKind.Using && declaration.Name.Length > 0)
        {
            Annotations(declaration);
        }

        var hasBlock = declaration.IsType || declaration.Kind is DeclarationKind.Union or DeclarationKind.Group;
        (declaration.Doc, declaration.End) = DocAfter(hasBlock ? "{" : ";");
        if (hasBlock)
        {
            Statements(declaration, depth + 1);
            (var late, declaration.End) = DocAfter("}");
            declaration.Doc ??= late;
        }

        parent.Members.Add(declaration);
    }

    private bool TakeFileStatement(Declaration file)
    {
        if (_tokens.Take("$"))
        {
            file.Annotations.Add(_expressions.Parse());
            _tokens.Expect(";");
            return true;
        }

        if (!_tokens.Peek().Is("@"))
        {
            return false;
        }

        if (file.Number is not null)
        {
            throw _source.Error(_tokens.Peek().Start, "the file has an id already");
        }

        Id(file);
        file.Doc = DocAfter(";").Doc;
        return true;
    }

    private (string? Doc, int End) DocAfter(string mark) => new Lexer(_source).DocAfter(_tokens.Expect(mark).End);

    private Declaration Head(DeclarationKind parent)
    {
        var word = _tokens.Expect(TokenKind.Name, "a declaration");
        var isMember = _tokens.Peek().Is("@") || _tokens.Peek().Is(":");
        if (!isMember && word.Value is "using" or "const" or "enum" or "struct" or "interface" or "annotation")
        {
            return parent is DeclarationKind.File or DeclarationKind.Struct or DeclarationKind.Interface
                ? Nested(new(Enum.Parse<DeclarationKind>(word.Value, ignoreCase: true), word.Start))
                : throw _source.Error(word.Start, $"'{word.Value}' is allowed only directly in a file, struct or interface");
        }

        return parent switch
        {
            DeclarationKind.File => throw _source.Error(
                word.Start,
                $"expected struct, enum, interface, const, annotation or using, but found '{word.Value}'"
            ),
            DeclarationKind.Enum => Ordinal(Named(DeclarationKind.Enumerant, word)),
            DeclarationKind.Interface => Method(Ordinal(Named(DeclarationKind.Method, word))),
            _ when !isMember && word.Is("union") => new(DeclarationKind.Union, word.Start),
            _ => Field(word),
        };
    }

    private static Declaration Named(DeclarationKind kind, Token name) => new(kind, name.Start) { Name = name.Value };

    private Declaration Nested(Declaration declaration)
    {
        declaration.NameStart = _tokens.Peek().Start;
        if (declaration.Kind == DeclarationKind.Using)
        {
            return Alias(declaration);
        }

        declaration.Name = Name();
        if (_tokens.Peek().Is("@"))
        {
            Id(declaration);
        }

        switch (declaration.Kind)
        {
            case DeclarationKind.Const:
                return Typed(declaration).Value is null ? throw _tokens.Expected("'=' and a value") : declaration;
            case DeclarationKind.Annotation:
                _tokens.Expect("(", "the targets, such as (struct, field) or (*)");
                _tokens.Items(")", () => declaration.Targets |= Target(declaration.Targets));
                declaration.Type = Type();
                break;
            case DeclarationKind.Struct or DeclarationKind.Interface when _tokens.Take("("):
                declaration.TypeParameters = _tokens.Items(")", Name);
                break;
        }

        if (declaration.Kind == DeclarationKind.Interface && _tokens.Take("extends"))
        {
            _tokens.Expect("(");
            declaration.Superclasses = _tokens.Items(")", () => _expressions.Parse());
        }

        return declaration;
    }

    private Declaration Alias(Declaration alias)
    {
        if (_tokens.Peek(1).Is("="))
        {
            alias.Name = Name();
            _tokens.Next();
        }

        alias.Type = _expressions.Parse();
        if (alias.Name.Length == 0)
        {
            alias.Name =
                alias.Type.Kind == ExpressionKind.Member
                    ? alias.Type.Value
                    : throw _source.Error(alias.NameStart, "the alias needs a name: write 'using Name = ...'");
        }

        return alias;
    }

    private int Target(int earlier)
    {
        var index = Array.FindIndex(Targets, _tokens.Peek().Is);
        var bits =
            index >= 0 ? 1 << index
            : _tokens.Peek().Is("*") ? (1 << Targets.Length) - 1
            : throw _tokens.Expected($"* or one of {string.Join(", ", Targets)}");
        var token = _tokens.Next();
        return (bits & earlier) == 0 ? bits : throw _source.Error(token.Start, "the target is named twice");
    }

    private Declaration Field(Token name)
    {
        if (_tokens.Peek().Is(":") && (_tokens.Peek(1).Is("union") || _tokens.Peek(1).Is("group")))
        {
            _tokens.Next();
            return Named(_tokens.Next().Is("union") ? DeclarationKind.Union : DeclarationKind.Group, name);
        }

        var field = Ordinal(Named(DeclarationKind.Field, name));
        if (_tokens.Take("!"))
        {
            _tokens.Expect(":");
            _tokens.Expect("union");
            field.Kind = DeclarationKind.Union;
            return field;
        }

        return _tokens.Peek(1).Is("union") || _tokens.Peek(1).Is("group")
            ? throw _source.Error(field.NumberStart, "only fields have ordinals; remove it, or write '@n! :union' to keep an old layout")
            : Typed(field);
    }

    private Declaration Method(Declaration method)
    {
        method.TypeParameters = _tokens.Take("[") ? _tokens.Items("]", Name) : [];
        method.Members.Add(_tokens.Peek().Is("stream") ? throw _tokens.Expected("parameters before '-> stream'") : Parameters());
        method.Members.Add(_tokens.Take("->") ? Parameters() : new(DeclarationKind.ParamList, 0));
        return method;
    }

    private Declaration Parameters()
    {
        var list = new Declaration(DeclarationKind.ParamList, _tokens.Peek().Start);
        if (_tokens.Take("("))
        {
            var ordinal = 0UL;
            list.Members.AddRange(_tokens.Items(")", () => Parameter(ordinal++)));
        }
        else if (_tokens.Take("stream"))
        {
            list.Kind = DeclarationKind.Stream;
            list.Type = new(ExpressionKind.Import, "/capnp/stream.capnp", list.Start, _tokens.End);
        }
        else
        {
            list.Type = _expressions.Parse();
        }

        list.End = _tokens.End;
        return list;
    }

    private Declaration Parameter(ulong ordinal)
    {
        var parameter = Typed(Named(DeclarationKind.Param, _tokens.Expect(TokenKind.Name, "the name of a parameter")));
        parameter.Number = ordinal;
        Annotations(parameter);
        return parameter;
    }

    private Declaration Typed(Declaration declaration)
    {
        declaration.Type = Type();
        declaration.Value = _tokens.Take("=") ? _expressions.Parse() : null;
        return declaration;
    }

    private Expression Type()
    {
        _tokens.Expect(":", "':' and a type");
        return _expressions.Parse();
    }

    private void Annotations(Declaration declaration)
    {
        while (_tokens.Take("$"))
        {
            declaration.Annotations.Add(_expressions.Parse());
        }
    }

    private string Name() => _tokens.Expect(TokenKind.Name, "a name").Value;

    private Declaration Ordinal(Declaration member) =>
        Number(member) <= ushort.MaxValue ? member : throw _source.Error(member.NumberStart, "an ordinal is at most 65535");

    private void Id(Declaration declaration)
    {
        if (Number(declaration) < 1UL << 63)
        {
            throw _source.Error(declaration.NumberStart, "the highest of an id's 64 bits must be set; 'ww capnp id' prints a new id");
        }
    }

    private ulong Number(Declaration declaration)
    {
        _tokens.Expect("@", $"an ordinal, as in '{declaration.Name} @0'");
        var token = _tokens.Expect(TokenKind.Integer, "a number");
        (declaration.Number, declaration.NumberStart) = (ulong.Parse(token.Value, CultureInfo.InvariantCulture), token.Start);
        return declaration.Number.Value;
    }
}
