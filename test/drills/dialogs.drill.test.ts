import { DIALOGS } from '../operators/dialogs/all-dialogs';
import { Operator } from '../operators/dialogs/operator';
import { testDialogs } from '../operators/dialogs/trials';

let starting: Promise<Operator> | undefined;
afterAll(async () => (await starting)?.stop());

testDialogs(DIALOGS, () => (starting ??= Operator.start()));
